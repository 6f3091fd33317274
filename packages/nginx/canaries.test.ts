import { expect, test } from '@jest/globals';
import { frontDoorStrategies, type FrontDoorStrategy } from '#protocols/balancing/strategy.js';
import { renderFrontDoor } from './front-door.js';
import type { UpstreamServer } from './upstream.js';

const stable = { address: 'stable:1', weight: 100 };
const canary = { address: 'canary:1', weight: 100, canaryPercent: 10 };

function render(servers: UpstreamServer[], strategy: FrontDoorStrategy = 'round-robin') {
  const upstreams = new Map([
    ['order', servers],
    ['control-plane', [{ address: 'control:1', weight: 100 }]],
  ]);
  return renderFrontDoor({
    listen: '8080',
    workers: 1,
    upstreamKeepAlive: 1,
    orderDeadlineMs: 2000,
    strategy,
    upstreams,
  });
}

test.each(frontDoorStrategies)(
  'under %s, nginx draws the canaries, whose backups are the stable instances',
  (strategy) => {
    const text = render([stable, canary, { ...canary, address: 'canary:2' }], strategy);
    expect(text).toMatch(/split_clients \$request_id \$upstream_of_order \{\s+10% order_canary;\s+\* order;/);
    expect(text).toMatch(
      /upstream order_canary \{[^}]*canary:1[^}]*canary:2[^}]*stable:1 max_fails=0 backup;/,
    );
    expect(text).not.toMatch(/upstream order \{[^}]*canary/);
    expect(text).toMatch(/proxy_pass http:\/\/\$upstream_of_order;\s+proxy_next_upstream_tries 3;/);
  },
);

test.each([{ down: true }, { canaryPercent: 0 }])('a canary with %j changes nothing', (change) => {
  expect(render([stable, { ...canary, ...change }])).toBe(render([stable]));
});

test('the canary gets all requests while no stable instance is up', () => {
  const text = render([{ ...stable, down: true }, canary]);
  expect(text).toMatch(/upstream order \{[^}]*canary:1 max_fails=0;/);
  expect(text).not.toContain('split_clients');
});
