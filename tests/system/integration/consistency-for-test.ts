import { randomUUID } from 'node:crypto';
import { Body, Controller, Get, Inject, Module, Post } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import {
  InventoryService,
  type QuoteReply,
  type QuoteRequest,
} from '#generated/tristate/inventory/v1/inventory.js';
import { Tokens } from '#service-kit/auth/tokens.js';
import { ConsistentReader } from '#database/consistency/consistent-reader.js';
import { TransportConfig } from '#service-kit/config/transport-config.js';
import type { DatabaseConfig } from '#database/config.js';
import { ServiceClients } from '#service-kit/calls/service-clients.js';
import { unary } from '#service-kit/grpc/unary-handler.js';
import { ServiceServer } from '#service-kit/calls/service-server.js';
import { Database, type Statement } from '#database/postgres/database.js';
import { ProcessLife } from '#service-kit/process/process-life.js';
import { CallsModule } from '#service-kit/modules/calls.module.js';
import { createServiceForTest } from './service-for-test.js';

const answerDeadlineMs = 30_000;

const read: Statement<{ value: number }> = { name: 'number-read', text: 'SELECT value FROM numbers' };
const write: Statement<never> = { name: 'number-write', text: 'UPDATE numbers SET value = $1' };

@Controller('api')
class NumberController {
  constructor(
    @Inject(Database) private readonly database: Database,
    @Inject(ConsistentReader) private readonly reader: ConsistentReader,
    @Inject(ServiceClients) private readonly clients: ServiceClients,
    @Inject(TransportConfig) private readonly config: TransportConfig,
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
    const callee = { address: `127.0.0.1:${this.config.callAddress?.port}` };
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
    readonly app: NestFastifyApplication,
    private readonly url: string,
  ) {}

  static async start(database: DatabaseConfig): Promise<NumberService> {
    @Module({ imports: [CallsModule], controllers: [NumberController] })
    class NumberModule {}
    const variables = {
      TRISTATE_CONSISTENCY_WINDOW_MS: '60000',
      TRISTATE_SERVICES: '{"inventory":{"routes":["/api"],"participant":false}}',
    };
    const app = await createServiceForTest(database, [NumberModule], variables);
    await app.get(Database).start();
    app.get(ServiceServer).add(InventoryService, {
      quote: unary<QuoteRequest, QuoteReply>(async () => {
        const [row] = await app.get(ConsistentReader).run(read, []);
        return { prices: [{ sku: 'NUMBER', priceMinor: row?.value ?? -1 }] };
      }),
    });
    await app.get(ProcessLife).listen(app);
    return new NumberService(app, await app.getUrl());
  }

  async createTable(): Promise<void> {
    const statements = ['CREATE TABLE numbers (value int NOT NULL)', 'INSERT INTO numbers VALUES (0)'];
    for (const text of statements) await this.app.get(Database).command('test', text);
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
    this.app.get(ServiceClients).close();
    await this.app.get(ServiceServer).close();
    await this.app.close();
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
    return this.app.get(Tokens).issue({ accountId: account, owner: 'alice' });
  }
}

export const newAccountId = (): string => randomUUID();
