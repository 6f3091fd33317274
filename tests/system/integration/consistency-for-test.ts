import { randomUUID } from 'node:crypto';
import { Body, Controller, Get, Inject, Module, Post } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import {
  InventoryService,
  type QuoteReply,
  type QuoteRequest,
} from '#generated/tristate/inventory/v1/inventory.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { hashOfKey } from '#service-kit/auth/callers.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { ProcessConfig } from '#service-kit/config/process-config.js';
import type { DatabaseConfig } from '#database/config.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import { createHttpApp } from '#service-kit/http/http-app.js';
import { Database, type Statement } from '#database/postgres/database.js';
import {
  createProcessParts,
  processPartsModule,
  type ProcessParts,
} from '#service-kit/process/process-parts.js';

const key = 'k'.repeat(64);
const answerDeadlineMs = 30_000;

const read: Statement<{ value: number }> = { name: 'number-read', text: 'SELECT value FROM numbers' };
const write: Statement<never> = { name: 'number-write', text: 'UPDATE numbers SET value = $1' };

@Controller('api')
class NumberController {
  constructor(
    @Inject(Database) private readonly database: Database,
    @Inject(ConsistentReader) private readonly reader: ConsistentReader,
    @Inject(ServiceClients) private readonly clients: ServiceClients,
    @Inject(ProcessConfig) private readonly config: ProcessConfig,
  ) {}

  @Get('shared')
  async shared(): Promise<object> {
    return { value: (await this.reader.run(read, []))[0]?.value };
  }

  @Get('own')
  async own(): Promise<object> {
    return { value: (await this.reader.own.run(read, []))[0]?.value };
  }

  /** Calls another service, which reads for this request. */
  @Get('remote')
  async remote(): Promise<object> {
    const callee = { address: `127.0.0.1:${this.config.grpc?.port}` };
    const request = { skus: [] };
    const result = await this.clients.ask(callee, InventoryService.quote, request, Date.now() + 20_000);
    return { value: result.outcome === 'success' ? result.reply.prices[0]?.priceMinor : result.outcome };
  }

  @Post('number')
  async write(@Body() { value }: { value: number }): Promise<object> {
    await this.database.run(write, [value]);
    return { value };
  }
}

export interface NumberAnswer {
  readonly status: number;
  readonly value: unknown;
  readonly code: unknown;
  readonly from: string | undefined;
  readonly lagMs: number | undefined;
  readonly session: string | undefined;
}

/** Service with a single number, and with all parts of a shop process between a request and the database. */
export class NumberService {
  private constructor(
    readonly parts: ProcessParts,
    private readonly app: NestFastifyApplication,
    private readonly url: string,
  ) {}

  static async start(database: DatabaseConfig): Promise<NumberService> {
    const [grpcPort = 0] = await findFreePorts(1);
    const parts = createProcessParts(configOf(database, grpcPort));
    await parts.database?.start();
    @Module({ controllers: [NumberController] })
    class NumberModule {}
    const root = { module: class {}, imports: [processPartsModule(parts), NumberModule] };
    const app = await createHttpApp(root, parts);
    await app.init();
    parts.serviceServer?.add(InventoryService, {
      quote: unary<QuoteRequest, QuoteReply>(async () => {
        const [row] = (await parts.reader?.run(read, [])) ?? [];
        return { prices: [{ sku: 'NUMBER', priceMinor: row?.value ?? -1 }] };
      }),
    });
    await parts.serviceServer?.listen({ host: '127.0.0.1', port: grpcPort });
    await app.listen(0, '127.0.0.1');
    return new NumberService(parts, app, await app.getUrl());
  }

  async createTable(): Promise<void> {
    const statements = ['CREATE TABLE numbers (value int NOT NULL)', 'INSERT INTO numbers VALUES (0)'];
    for (const text of statements) await this.parts.database?.command('test', text);
  }

  async get(
    path: 'shared' | 'own' | 'remote',
    headers: {
      readonly consistency?: string;
      readonly session?: string | undefined;
      readonly account?: string;
    } = {},
  ): Promise<NumberAnswer> {
    return this.call('GET', path, headers);
  }

  post(
    value: number,
    headers: { readonly session?: string | undefined; readonly account?: string } = {},
  ): Promise<NumberAnswer> {
    return this.call('POST', 'number', headers, { value });
  }

  async stop(): Promise<void> {
    this.parts.serviceClients.close();
    await this.parts.serviceServer?.close();
    await this.app.close();
    await this.parts.database?.close();
  }

  private async call(
    method: 'GET' | 'POST',
    path: string,
    {
      consistency,
      session,
      account,
    }: { readonly consistency?: string; readonly session?: string | undefined; readonly account?: string },
    payload?: object,
  ): Promise<NumberAnswer> {
    const bearer = account === undefined ? undefined : this.bearerOf(account);
    const answer = await fetch(`${this.url}/api/${path}`, {
      method,
      headers: {
        ...(consistency === undefined ? {} : { 'x-consistency': consistency }),
        ...(session === undefined ? {} : { 'x-session': session }),
        ...(bearer === undefined ? {} : { authorization: `Bearer ${bearer}` }),
        ...(payload === undefined ? {} : { 'content-type': 'application/json' }),
      },
      ...(payload === undefined ? {} : { body: JSON.stringify(payload) }),
      signal: AbortSignal.timeout(answerDeadlineMs),
    });
    const body = (await answer.json()) as { value?: unknown; code?: unknown };
    const header = (name: string): string | undefined => answer.headers.get(name) ?? undefined;
    const lagMs = header('x-replica-lag-ms');
    return {
      status: answer.status,
      value: body.value,
      code: body.code,
      from: header('x-read-from'),
      lagMs: lagMs === undefined ? undefined : Number(lagMs),
      session: header('x-session'),
    };
  }

  private bearerOf(account: string): string {
    return this.parts.userTokens.issue({ accountId: account, owner: 'alice' });
  }
}

export const newAccountId = (): string => randomUUID();

export function configOf(database: DatabaseConfig, grpcPort: number): ProcessConfig {
  return {
    service: 'inventory',
    name: 'inventory-1',
    store: undefined,
    stage: 10,
    http: { host: '127.0.0.1', port: 0 },
    transport: 'grpc',
    grpc: { host: '127.0.0.1', port: grpcPort },
    rpc: undefined,
    database,
    consistency: { level: 'read-your-writes', readYourWrites: 'token', windowMs: 60_000, waitMs: 100 },
    overload: { enabled: false, ordersInFlight: 64, readsInFlight: 512 },
    balancing: { frontDoor: 'round-robin', grpc: 'round-robin', adaptive: false, eject: false },
    advertisedHost: '127.0.0.1',
    heartbeat: { intervalMs: 200, detector: 'phi-accrual', keepShare: 0.5, slowStartMs: 3_000 },
    version: 'test',
    databaseFailover: undefined,
    contexts: undefined,
    redis: undefined,
    peers: new Map(),
    order: { deadlineMs: 2_000 },
    transactions: { defaultProtocol: 'saga', maxOpen: 64 },
    topology: undefined,
    consoleUrl: undefined,
    tracing: undefined,
    // The service calls itself like order would call it.
    secrets: {
      tokenKey: key,
      serviceKey: key,
      callers: { order: hashOfKey(key) },
      sessionKey: key,
      adminTokenHash: hashOfKey(key),
    },
    passwordCost: 'low',
    logLevel: 'silent',
  };
}
