import { expect, test } from '@jest/globals';
import type { NodeState } from '#contract/console/pulse.js';
import type { Observation } from './observed-process.js';
import { ServerStates } from './server-states.js';

function reporter(redis: NodeState, state: NodeState = 'responding'): Observation {
  const pulse = {
    name: 'inventory-1',
    startedAtMs: 1,
    cpuMs: 0,
    inFlight: 0,
    requests: [0, 0, 0] as [number, number, number],
    requestsMs: 0,
    calls: {},
    servers: { redis },
  };
  const now = { pulse, atMs: 0 };
  return { name: 'inventory-1', service: 'inventory', state, silentMs: 0, before: undefined, now };
}

test('a server responds if any process has a response, and is silent if no process reports it', () => {
  const states = new ServerStates();
  const stateAt = (nowMs: number, ...reporters: Observation[]) =>
    states.update(['redis'], reporters, nowMs).get('redis');
  expect(stateAt(0, reporter('responding'), reporter('silent'))).toEqual({
    state: 'responding',
    silentMs: 0,
  });
  expect(stateAt(500, reporter('down'), reporter('silent'))).toEqual({ state: 'down', silentMs: 500 });
  expect(stateAt(700, reporter('responding', 'silent'))).toEqual({ state: 'silent', silentMs: 700 });
  expect(stateAt(900, reporter('responding'))).toEqual({ state: 'responding', silentMs: 0 });
});
