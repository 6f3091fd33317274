import { expect, it } from '@jest/globals';
import { ServerStates } from './server-states.js';

it('tells a silent server from a server whose users are silent', () => {
  const states = new ServerStates();
  const redisAt = (nowMs, state, redis) =>
    states.update(['redis'], [{ state, now: { pulse: { servers: { redis } } } }], nowMs).get('redis');
  expect(redisAt(0, 'responding', 'responding')).toEqual({ state: 'responding', silentMs: 0 });
  expect(redisAt(100, 'responding', 'silent')).toEqual({ state: 'silent', silentMs: 100 });
  expect(redisAt(200, 'silent', 'responding')).toEqual({
    state: 'silent',
    silentMs: 200,
    isUnreported: true,
  });
});
