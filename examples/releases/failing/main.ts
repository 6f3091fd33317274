/** A bad release of the order service: every new order fails with status 500, before it has any effect. */
import { Module } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { runProcess } from '#service-kit/process/run-process.js';
import { ControlPlaneModule } from '#services/control-plane/control-plane.module.js';
import { orderService } from '#services/order/order.module.js';

/** The new feature of this release, which logs the coupon of each order. */
@Module({})
class CouponModule {
  constructor({ httpAdapter }: HttpAdapterHost<FastifyAdapter>) {
    httpAdapter.getInstance().addHook('preHandler', async ({ method, routeOptions, body, log }) => {
      if (method !== 'POST' || routeOptions.url !== '/api/orders') return;
      // The bug: the code assumes that every order has a coupon, so this line throws a TypeError.
      log.info((body as { coupon: { code: string } }).coupon.code);
    });
  }
}

await runProcess({
  ...orderService,
  modules: (config) => [
    ...orderService.modules(config),
    // As in services/order/main.ts: without a control plane, the order service serves /control.
    ...(config.peers.has('control-plane') ? [] : [ControlPlaneModule.register(config)]),
    CouponModule,
  ],
});
