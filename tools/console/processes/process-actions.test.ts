import { beforeEach, expect, test } from '@jest/globals';
import type { SelfAction } from '#contract/console/pulse.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { LauncherChannel } from '../launcher/launcher-channel.js';
import { LauncherForTest } from '../launcher/launcher-for-test.js';
import { RunningShop } from '../shop/running-shop.js';
import { OrderedPauses } from './ordered-pauses.js';
import { ProcessActions } from './process-actions.js';

/** A fake shop that records the actions sent to its processes. */
class ShopForTest extends RunningShop {
  readonly received: string[] = [];
  isSilent = false;

  override async act(name: string, { act }: SelfAction): Promise<void> {
    this.received.push(`${act} ${name}`);
    if (this.isSilent) throw new ConsoleProblem('shop-unavailable');
  }
}

const pause = { act: 'pause', forMs: 5_000 } as const;

let shop: ShopForTest;
let pauses: OrderedPauses;
let actions: ProcessActions;
/** By default the tests run without a launcher that could inject faults, like a shop that runs in containers. */
beforeEach(() => {
  shop = new ShopForTest('http://127.0.0.1:1', '');
  pauses = new OrderedPauses();
  const launcher = new LauncherChannel(new LauncherForTest(), () => undefined);
  actions = new ProcessActions({ shop, pauses, servers: () => [], launcher, adminToken: '' });
});

test('a process that has paused itself gets no second pause, and no kill', async () => {
  await Promise.all([actions.act('order-1', pause), actions.act('order-1', pause)]);
  await expect(actions.act('order-1', { act: 'kill' })).rejects.toMatchObject({ code: 'not-here' });
  await actions.act('order-2', { act: 'kill' });
  expect(shop.received).toEqual(['pause order-1', 'kill order-2']);
});

test('without a launcher, a process can be slow, but cannot be kept down', async () => {
  await actions.act('order-1', { act: 'slow', forMs: 1_000, byMs: 200, share: 1 });
  await expect(actions.act('order-1', { act: 'kill', forMs: 1_000 })).rejects.toMatchObject({
    code: 'not-here',
  });
  expect(shop.received).toEqual(['slow order-1']);
});

test('a pause that fails is not listed', async () => {
  shop.isSilent = true;
  await expect(actions.act('order-1', pause)).rejects.toMatchObject({ code: 'shop-unavailable' });
  expect(pauses.list()).toEqual([]);
});
