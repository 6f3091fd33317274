// The peer for reads of products: what a Nest developer would write. It has no metrics, validation, sessions or load shedding.
import 'reflect-metadata';
import type { AddressInfo } from 'node:net';
import { Controller, Get, Module, NotFoundException, Param } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Redis } from 'ioredis';
import pg from 'pg';

/** As in the shop. */
const ttlSeconds = 10;
const poolSize = 8;

const redis = new Redis(Number(process.argv[2]), '127.0.0.1', {
  password: process.env['REDIS_PASSWORD'] ?? '',
  enableAutoPipelining: true,
});

const database = new pg.Pool({ connectionString: process.env['DATABASE_URL'], max: poolSize });
const bySku = {
  name: 'product',
  text: 'SELECT sku, name, price_minor::int AS "priceMinor", available::int FROM inventory.products WHERE sku = $1',
};

@Controller('api/products')
class ProductsController {
  @Get(':sku')
  async show(@Param('sku') sku: string): Promise<unknown> {
    const key = `plain-nest:${sku}`;
    const cached = await redis.get(key);
    if (cached !== null) return JSON.parse(cached);
    const [product] = (await database.query<object>({ ...bySku, values: [sku] })).rows;
    if (product === undefined) throw new NotFoundException();
    await redis.set(key, JSON.stringify(product), 'EX', ttlSeconds);
    return product;
  }
}

@Module({ controllers: [ProductsController] })
class ProductsModule {}

const adapter = new FastifyAdapter({ skipMiddie: true });
const app = await NestFactory.create<NestFastifyApplication>(ProductsModule, adapter, { logger: false });
await app.listen(0, '127.0.0.1');
process.send?.((app.getHttpServer().address() as AddressInfo).port);
// The parent process has ended.
process.once('disconnect', () => process.exit(0));
