import { beforeEach, expect, test } from '@jest/globals';
import { serverReportSchema } from '#contract/database/schemas.js';
import type { ClusterRecord } from '#database/postgres/cluster-record.js';
import type { Observation } from './domain/observation.js';
import type { RecordChange } from './failover-controller.js';
import { ServerOrders } from './server-orders.js';

class ControllerForTest {
  isActive = true;
  record: ClusterRecord = {
    epoch: 2,
    primary: 'a',
    phase: 'steady',
    mode: 'hot',
    synchronous: 'flush',
    synchronousReplicas: ['b', 'c'],
    cloneOrders: {},
    history: [],
  };
  /** The members that have responded, with the replicas that stream from them. */
  readonly heard = new Map<string, string[]>();

  observation(member: string): Observation | undefined {
    const attached = this.heard.get(member)?.map((name) => ({ name, flushed: 0n }));
    return attached && ({ sending: { attached } } as unknown as Observation);
  }

  async remember(change: RecordChange): Promise<void> {
    this.record = { ...this.record, ...(typeof change === 'function' ? change(this.record) : change) };
  }
}

let controller: ControllerForTest;
let orders: ServerOrders;

beforeEach(() => {
  controller = new ControllerForTest();
  orders = new ServerOrders(controller, ['a', 'b', 'c']);
});

async function ask(member: string, query: string): Promise<Record<string, string>> {
  const answer = await orders.answer(
    member,
    serverReportSchema.parse(Object.fromEntries(new URLSearchParams(query))),
  );
  return Object.fromEntries(new URLSearchParams(answer.replaceAll('\n', '&')));
}

const newReplica = 'state=stopped&standby=yes&first=yes';

test('relies on the primary alone if the first replica that it meets has a new container', async () => {
  controller.heard.set('a', []);
  expect(await ask('b', newReplica)).toMatchObject({ action: 'start' });
  expect(controller.record.synchronousReplicas).toEqual(['a', 'b', 'c']);
  expect(await ask('a', 'state=crashed&others=2')).toMatchObject({ action: 'start' });
});

test('still trusts the replicas if only one of them, or only the database failover, has restarted', async () => {
  await ask('c', 'state=running&standby=yes');
  controller.heard.set('c', []);
  await ask('b', newReplica);
  expect(controller.record.synchronousReplicas).toEqual(['b', 'c']);
  expect(await ask('a', 'state=crashed&others=2')).toMatchObject({ action: 'wait' });
});

test('lets no such replica start while the record cannot be changed', async () => {
  controller.isActive = false;
  await expect(ask('b', newReplica)).rejects.toMatchObject({ code: 'upstream-unavailable' });
});

test('tells a primary that has run alone when a replica has its writes', async () => {
  controller.heard.set('b', []).set('a', ['b']);
  expect(await ask('a', 'state=stopped&ran-alone=yes')).toMatchObject({ action: 'start', replicated: 'no' });
  await controller.remember({ synchronousReplicas: ['b'] });
  expect(await ask('a', 'state=running')).toMatchObject({ action: 'run', replicated: 'yes' });
});

test('answers a report without a state with the record, and no action', async () => {
  await controller.remember({ cloneOrders: { b: 3 } });
  expect(await ask('b', 'data=yes')).toEqual({
    epoch: '2',
    primary: 'a',
    phase: 'steady',
    mode: 'hot',
    synchronous: 'flush',
    'clone-order': '3',
    'set-aside-order': '0',
    create: 'no',
    replicated: 'no',
  });
  expect(controller.record.synchronousReplicas).toEqual(['b', 'c']);
});
