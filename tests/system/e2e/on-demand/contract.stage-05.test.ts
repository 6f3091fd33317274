import { describe } from '@jest/globals';
import { describeContract, localShop } from '../contract.js';
import { useShop } from '../shop.js';

describe('stage 5, a primary and two replicas', () => {
  const shop = useShop(5);
  describeContract(() => localShop(shop()));
});
