import { describe } from '@jest/globals';
import { bestEffortShop, describeContract } from '../contract.js';
import { describeSilentApplications } from '../silent-applications.js';
import { useShop } from '../shop.js';
import { describeTracing } from '../tracing.js';

describe.each(['grpc', 'rpc'] as const)('stage 9, applications that call each other over %s', (transport) => {
  const shop = useShop(9, { transport });
  describeContract(() => bestEffortShop(shop()));
  describeSilentApplications(shop);
});

describeTracing(9, 'grpc');
describeTracing(9, 'rpc');
