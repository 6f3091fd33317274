import type { Progress } from '#bootstrap/shared/progress.mjs';
import { StoreClient, type StoreResult } from '#service-kit/store/store-client.js';
import { percentile } from '#shop-access/observe/write-gap.js';
import { describeMachine, type Machine } from '../report/machine.js';
import { StoreServers, type StoreKind } from './store-servers.js';

export interface StoreBenchOptions {
  readonly rounds: number;
  readonly seconds: number;
}

/** The figures of one round. */
export interface StoreFigures {
  readonly perSecond: number;
  readonly p99Ms: number;
}

export interface StoreBenchResult {
  readonly machine: Machine;
  readonly rows: readonly {
    readonly name: string;
    readonly store: readonly StoreFigures[];
    readonly etcd: readonly StoreFigures[];
  }[];
  /** From the kill of the leader to the next write, in each round. */
  readonly writeGapMs: Readonly<Record<StoreKind, readonly number[]>>;
}

const kinds: readonly StoreKind[] = ['store', 'etcd'];
const valueBytes = 100;
const keys = 1_000;
const deadlineMs = 5_000;
const warmUpMs = 500;

interface Load {
  readonly name: string;
  readonly clients: number;
  readonly request: (client: StoreClient, index: number) => Promise<StoreResult<unknown>>;
}

const keyOf = (index: number): Buffer => Buffer.from(`/bench/${index % keys}`);
const value = Buffer.alloc(valueBytes, 'x');
const put: Load['request'] = (client, index) => client.put({ key: keyOf(index), value }, deadlineMs);

const loads: readonly Load[] = [
  ...[1, 16, 64].map((clients) => ({
    name: `puts, ${clients} ${clients === 1 ? 'client' : 'clients'}`,
    clients,
    request: put,
  })),
  {
    name: 'linearizable reads, 16 clients',
    clients: 16,
    request: (client, index) => client.range({ key: keyOf(index) }, deadlineMs),
  },
  {
    name: 'serializable reads, 16 clients',
    clients: 16,
    request: (client, index) => client.range({ key: keyOf(index), serializable: true }, deadlineMs),
  },
];

/** Loads the store and etcd in turn. While one is measured, the other is idle. */
export async function benchStore(options: StoreBenchOptions, progress: Progress): Promise<StoreBenchResult> {
  const machine = describeMachine({});
  const servers = { store: new StoreServers('store'), etcd: new StoreServers('etcd') };
  try {
    for (const kind of kinds) await progress.step(`3 members of ${kind}`, () => servers[kind].start());
    const rows = [];
    for (const load of loads) {
      const rounds = { store: [] as StoreFigures[], etcd: [] as StoreFigures[] };
      await progress.step(load.name, async () => {
        for (let round = 0; round < options.rounds; round++)
          for (const kind of kinds)
            rounds[kind].push(await measure(servers[kind], load, options.seconds * 1_000));
      });
      rows.push({ name: load.name, ...rounds });
    }
    const gaps = { store: [] as number[], etcd: [] as number[] };
    await progress.step('kills of the leader', async () => {
      for (let round = 0; round < options.rounds; round++)
        for (const kind of kinds) gaps[kind].push(await measureGap(servers[kind]));
    });
    return { machine, rows, writeGapMs: gaps };
  } finally {
    for (const kind of kinds) servers[kind].stop();
  }
}

async function measure(servers: StoreServers, load: Load, forMs: number): Promise<StoreFigures> {
  const leader = await servers.findLeader();
  if (leader === undefined) throw new Error(`${servers.kind} has no leader`);
  const client = new StoreClient({ urls: [leader], password: undefined });
  const times: number[] = [];
  const beginsAtMs = performance.now() + warmUpMs;
  const endsAtMs = beginsAtMs + forMs;
  let index = 0;
  const send = async (): Promise<void> => {
    for (let sentAtMs = performance.now(); sentAtMs < endsAtMs; sentAtMs = performance.now()) {
      const { outcome } = await load.request(client, index++);
      if (outcome !== 'success') throw new Error(`${servers.kind}: a request ended with ${outcome}`);
      if (sentAtMs >= beginsAtMs) times.push(performance.now() - sentAtMs);
    }
  };
  await Promise.all(Array.from({ length: load.clients }, send));
  client.close();
  return { perSecond: times.length / (forMs / 1_000), p99Ms: percentile(times, 99) };
}

/** A client without knowledge of the leader writes through another member. */
async function measureGap(servers: StoreServers): Promise<number> {
  const leader = await servers.findLeader();
  if (leader === undefined) throw new Error(`${servers.kind} has no leader`);
  const client = new StoreClient({ urls: servers.urls.filter((url) => url !== leader), password: undefined });
  await put(client, 0);
  servers.kill(leader);
  const killedAtMs = performance.now();
  while ((await client.put({ key: keyOf(0), value }, gapDeadlineMs)).outcome !== 'success');
  const gapMs = performance.now() - killedAtMs;
  client.close();
  await servers.restart(leader);
  return gapMs;
}

/** Short, so that a request to a member without a leader does not extend the gap. */
const gapDeadlineMs = 100;
