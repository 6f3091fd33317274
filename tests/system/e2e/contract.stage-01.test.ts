import { describe, expect, it } from '@jest/globals';
import { describeConsole } from '../console/describe-console.js';
import { runsAll } from '../../support/run/runs-all.js';
import { describeAnyText } from './any-text.js';
import { describeApiDocument } from './api-document.js';
import { describeBadInput } from './bad-input.js';
import { describeBadRequests } from './bad-requests.js';
import { describeContract, localShop } from './contract.js';
import { expectProblem } from './expect-problem.js';
import { useShop } from './shop.js';
import { ShopClient } from './shop-client.js';

describe('stage 1, one process', () => {
  const shop = useShop(1);
  describe('bad input', () => describeBadInput(shop));
  describe('bad requests', () => describeBadRequests(shop));
  describeContract(() => localShop(shop()), { replicated: false });
  describe('the API document', () => describeApiDocument(shop));
  describeConsole(shop, { theme: 'light', language: 'en', stopped: 'monolith', hasScreens: runsAll });

  it('reports that it has no failpoints', async () => {
    const admin = new ShopClient(shop().url, shop().adminToken);
    expect((await admin.get('/control/faults/points')).body).toEqual({ points: [] });
    const body = { point: 'coordinator.decision.after-log', action: 'crash', ttlMs: 5_000 };
    expectProblem(await admin.call('POST', '/control/faults', { body }), 409, 'no-failpoints-here');
    expect((await admin.get('/control/settings')).body).toEqual({ settings: {}, unreached: [] });
    const change = { body: { overload: { enabled: false } } };
    expectProblem(await admin.call('PUT', '/control/settings', change), 409, 'no-control-streams');
    // No value of the configuration can switch the ejection on without a control plane.
    const eject = await admin.call('PUT', '/control/balancing', { body: { eject: true } });
    expectProblem(eject, 409, 'no-control-streams');
    expect(eject.body).toMatchObject({
      detail: expect.stringMatching(/ejection .* only with one, at stage 10/),
    });
  });

  describeAnyText(shop);
});
