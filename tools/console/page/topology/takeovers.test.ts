import { expect, test } from '@jest/globals';
import type { ShopNode } from '#contract/console/live.js';
import { followLeaders, recentTakeovers, type Leaders } from './takeovers.js';

/** Each frame lists the roles of coordinator-1 and coordinator-2, a second after the one before. */
function follow(...frames: ReadonlyArray<ReadonlyArray<'active' | 'standby' | 'down'>>): Leaders {
  let leaders: Leaders = new Map();
  for (const [second, roles] of frames.entries()) {
    const nodes = roles.map((role, index): ShopNode => ({
      name: `coordinator-${index + 1}`,
      service: 'coordinator',
      kind: 'service',
      silentMs: 0,
      ...(role === 'down' ? { state: role, role: 'active' } : { state: 'responding', role }),
    }));
    leaders = followLeaders(leaders, { nodes, atMs: second * 1_000 });
  }
  return leaders;
}

test('reports a takeover across a time without a leader, for half a minute', () => {
  const leaders = follow(
    ['active', 'standby'],
    ['down', 'standby'],
    ['down', 'active'],
    ['standby', 'active'],
  );
  expect(recentTakeovers(leaders, 31_000)).toEqual([
    { name: 'coordinator-2', role: 'active', former: 'coordinator-1', sinceMs: 2_000 },
  ]);
  expect(recentTakeovers(leaders, 32_000)).toEqual([]);
});

test('reports neither the first leader, nor one that returns', () => {
  const leaders = follow(['active', 'standby'], ['down', 'standby'], ['active', 'standby']);
  expect(recentTakeovers(leaders, 3_000)).toEqual([]);
});

test('ignores a former leader that does not know of its successor yet', () => {
  const leaders = follow(['active', 'standby'], ['down', 'active'], ['active', 'active']);
  expect(recentTakeovers(leaders, 3_000)).toMatchObject([{ name: 'coordinator-2' }]);
});
