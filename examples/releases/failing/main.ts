/** A bad release of the order service: every new order fails with status 500, before it has any effect. */
import { Module } from '@nestjs/common';
import { HttpAdapterHost, NestFactory } from '@nestjs/core';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { serve, ServiceAdapter, startOptions } from 'tristate-shop/service';
import { AppModule } from '#services/order/app.module.js';

/** The new feature of this release, which logs the coupon of each order. */
@Module({ imports: [AppModule] })
class CouponModule {
  constructor({ httpAdapter }: HttpAdapterHost<FastifyAdapter>) {
    httpAdapter.getInstance().addHook('preHandler', async ({ method, routeOptions, body, log }) => {
      if (method !== 'POST' || routeOptions.url !== '/api/orders') return;
      // The bug: the code assumes that every order has a coupon, so this line throws a TypeError.
      log.info((body as { coupon: { code: string } }).coupon.code);
    });
  }
}

await serve(await NestFactory.create(CouponModule, new ServiceAdapter(), startOptions()));
