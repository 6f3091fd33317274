// One process of an application with either cache. It takes its tasks from the benchmark.
import 'reflect-metadata';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { Controller, Get, Module, Param, type DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { CacheModule, type CacheService } from 'tristate-shop/cache';
import { cachePlan, peerManifest, type Side, type Task } from './cache-plan.js';

/** The types of the peer exist only after its installation. */
interface Peer {
  CacheModule: { register(options: { stores: unknown[] }): DynamicModule };
  CACHE_MANAGER: string;
}
interface PeerCache {
  wrap(key: string, load: () => Promise<unknown>, ttlMs: number): Promise<unknown>;
}

const [side, redis] = process.argv.slice(2) as [Side, string];
const ttlsMs = { lasting: 600_000, short: cachePlan.shortTtlMs };
let loads = 0;

async function load(id: string): Promise<object | null> {
  loads += 1;
  await sleep(cachePlan.loadMs);
  return id.startsWith('unknown')
    ? null
    : { id, title: `Title of ${id}`, priceMinor: 1_290, available: 1_000 };
}

const fromPeer = createRequire(peerManifest);
const peer = side === 'cache-manager' ? (fromPeer('@nestjs/cache-manager') as Peer) : undefined;

function listImports(): DynamicModule[] {
  if (peer !== undefined) {
    const { createKeyv } = fromPeer('@keyv/redis') as { createKeyv: (url: string) => unknown };
    return [peer.CacheModule.register({ stores: [createKeyv(redis)] })];
  }
  const own = side === 'unshared' ? { sharedForMs: 0 } : {};
  return Object.entries(ttlsMs).map(([token, ttlMs]) =>
    CacheModule.forRoot({ token, redis, name: `${side}-${token}`, load, ttlMs, ...own }),
  );
}

@Controller('books')
class BooksController {
  @Get(':id')
  show(@Param('id') id: string): Promise<unknown> {
    return read.lasting(id);
  }
}

@Module({ imports: listImports(), controllers: [BooksController] })
class BooksModule {}

const app = await NestFactory.create<NestFastifyApplication>(BooksModule, new FastifyAdapter(), {
  logger: ['error'],
});

function readerOf(token: keyof typeof ttlsMs): (id: string) => Promise<unknown> {
  if (peer === undefined) {
    const cache = app.get<CacheService>(token);
    return (id) => cache.get(id);
  }
  const cache = app.get<PeerCache>(peer.CACHE_MANAGER);
  return (id) => cache.wrap(id, () => load(id), ttlsMs[token]);
}
const read = { lasting: readerOf('lasting'), short: readerOf('short') };

/** @returns the number of reads */
async function readFor(ids: readonly string[], seconds: number): Promise<number> {
  const endsAtMs = performance.now() + seconds * 1_000;
  let reads = 0;
  const reader = async (): Promise<void> => {
    // Each read takes a turn of the event loop, as a request does.
    for (; performance.now() < endsAtMs; await nextTurn()) {
      const id = ids[reads++ % ids.length] ?? '';
      if (((await read.lasting(id)) as { id: string }).id !== id) throw new Error(`Wrong value for ${id}`);
    }
  };
  await Promise.all(Array.from({ length: cachePlan.readers }, reader));
  return reads;
}

async function run(task: Task): Promise<number> {
  if ('seconds' in task) return readFor(task.ids, task.seconds);
  loads = 0;
  for (let time = 0; time < task.times; time++) await Promise.all(task.ids.map(read[task.cache]));
  return loads;
}

await app.listen(0, '127.0.0.1');
process.on('message', (task: Task) => void run(task).then((count) => process.send?.(count)));
process.send?.((app.getHttpServer().address() as AddressInfo).port);
// The parent process has ended.
process.once('disconnect', () => process.exit(0));
