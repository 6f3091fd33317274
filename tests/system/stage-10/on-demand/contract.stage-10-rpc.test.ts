import { describe } from '@jest/globals';
import { describeBadCalls } from '../../e2e/bad-calls.js';
import { describeBadRequests } from '../../e2e/bad-requests.js';
import { describeConsistency } from '../../e2e/consistency.js';
import { asAsked, describeContract, everyProtocol } from '../../e2e/contract.js';
import { describeSettings } from '../../e2e/settings.js';
import { useShop } from '../../e2e/shop.js';
import { describeTracing } from '../../e2e/tracing.js';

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
