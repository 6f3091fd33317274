import { describe } from '@jest/globals';
import { describeConsole } from '../../console/describe-console.js';
import { describeContract, localShop } from '../contract.js';
import { useShop } from '../shop.js';

describe('stage 4, three instances behind nginx', () => {
  const shop = useShop(4);
  describeContract(() => localShop(shop()), { replicated: false });
  describeConsole(shop, { theme: 'dark', language: 'zh', cause: 'pause' });
});
