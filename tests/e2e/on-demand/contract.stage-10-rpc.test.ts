import { describe } from '@jest/globals';
import { describeBadCalls } from '../bad-calls.js';
import { describeBadRequests } from '../bad-requests.js';
import { describeConsistency } from '../consistency.js';
import { asAsked, describeContract, everyProtocol } from '../contract.js';
import { describeSettings } from '../settings.js';
import { useShop } from '../shop.js';
import { describeTracing } from '../tracing.js';

describe('stage 10, services that call each other over the RPC', () => {
  const shop = useShop(10, { transport: 'rpc' });
  describe('bad requests', () => describeBadRequests(shop));
  describe('strangers at the port of the RPC', () => describeBadCalls(shop));
  describeContract(() => ({ url: shop().url, adminToken: shop().adminToken, reportedProtocol: asAsked }), {
    protocols: everyProtocol,
  });
  describeSettings(shop);
  describeConsistency(shop);
});

describeTracing(10, 'rpc');
