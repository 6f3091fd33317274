import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listProducts } from '#client/products.js';
import { invariant } from '#protocols/assert.js';
import { databaseEnvironment } from '#launcher/postgres/roles.js';
import { redisPasswordPath } from '#launcher/servers/redis.js';
import { readOrMakeSecret } from '#launcher/state/state-folder.js';
import type { BenchShop } from '../shop/bench-shop.js';
import { cpuSecondsBetween, partOf, readCpuSeconds } from '../shop/cpu-time.js';
import { PlainNest } from './plain-nest.js';
import { renderWrkScript, runWrk, type PathOrder } from './wrk.js';

export const readConnections = 64;

export interface ReadChoice {
  /** Number of products that are read. */
  readonly products: number;
  readonly pathOrder: PathOrder;
}

export interface ServedReads {
  readonly readsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** CPU time of the instances for one read. */
  readonly cpuMicros: number;
}

export interface ReadRound extends ServedReads {
  /** Plain Nest behind a plain nginx. */
  readonly peer: ServedReads;
}

/** Reads products through the front door, and the same products from plain Nest. */
export class ReadMeasure {
  private isPeerFirst = false;

  private constructor(
    private readonly wrk: string,
    private readonly shop: BenchShop,
    private readonly peer: PlainNest,
    private readonly folder: string,
  ) {}

  static async prepare(shop: BenchShop, wrk: string, choice: ReadChoice): Promise<ReadMeasure> {
    const catalogue = await listProducts(new FrontDoorClient(`http://127.0.0.1:${shop.port}`));
    const products = catalogue.slice(0, choice.products);
    invariant(products.length === choice.products, 'the shop lists all products');
    const folder = mkdtempSync(join(tmpdir(), 'tristate-wrk-'));
    const paths = products.map(({ sku }) => `/api/products/${sku}`);
    writeFileSync(join(folder, 'products.lua'), renderWrkScript(paths, choice.pathOrder));
    const redis = shop.processes.find(({ kind }) => kind === 'redis');
    invariant(redis !== undefined, 'the shop has a cache');
    const redisPassword = readOrMakeSecret(redisPasswordPath(shop.shop.state));
    const stores = { redisPort: redis.port, redisPassword, databaseUrl: inventoryUrlOf(shop) };
    const peer = await PlainNest.start(paths[0] ?? '', stores, folder);
    return new ReadMeasure(wrk, shop, peer, folder);
  }

  /** The shop and plain Nest take turns at being first. */
  async round(seconds: number): Promise<ReadRound> {
    const inventory = this.shop.processes.filter(({ name }) => partOf(name) === 'inventory');
    const readPeer = (): Promise<ServedReads> => this.run(this.peer.port, seconds, this.peer.instances);
    this.isPeerFirst = !this.isPeerFirst;
    const earlyPeer = this.isPeerFirst ? await readPeer() : undefined;
    const shop = await this.run(this.shop.port, seconds, inventory);
    return { ...shop, peer: earlyPeer ?? (await readPeer()) };
  }

  close(): void {
    this.peer.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** @param instances the processes whose CPU time is counted */
  private async run(
    port: number,
    seconds: number,
    instances: readonly { pid: number }[],
  ): Promise<ServedReads> {
    const scriptPath = join(this.folder, 'products.lua');
    const counted = instances.map(({ pid }) => ({ name: 'instances', pid }));
    const before = readCpuSeconds(counted);
    const {
      requestsPerSecond: readsPerSecond,
      p50Ms,
      p99Ms,
    } = await runWrk({
      program: this.wrk,
      port,
      scriptPath,
      connections: readConnections,
      seconds,
    });
    const cpuSeconds = cpuSecondsBetween(before, readCpuSeconds(counted))['instances'] ?? 0;
    return { readsPerSecond, p50Ms, p99Ms, cpuMicros: (cpuSeconds * 1e6) / (readsPerSecond * seconds) };
  }
}

function inventoryUrlOf({ shop, postgresPort: port }: BenchShop): string {
  const environment = databaseEnvironment(shop.state, {
    database: 'inventory',
    role: 'inventory',
    poolSize: 1,
    port,
  });
  const url = new URL(environment['TRISTATE_DATABASE_URL'] ?? '');
  url.password = readFileSync(environment['TRISTATE_DATABASE_PASSWORD_FILE'] ?? '', 'utf8').trim();
  return url.href;
}
