/** An added service with the needs of an ordinary Node service. added-service.test.ts runs it behind nginx. */
import { appendFileSync } from 'node:fs';
import { All, Controller, Get, Module, Query, Req, Sse } from '@nestjs/common';
import watcher from '@parcel/watcher';
import { transform } from 'esbuild';
import type { FastifyRequest } from 'fastify';
import { NEVER, type Observable } from 'rxjs';
import { Problem } from '#contract/errors/problem.js';
import { NestFactory } from '@nestjs/core';
import {
  AdmissionModule,
  AuthModule,
  FaultsModule,
  HeartbeatsModule,
  serve,
  ServiceAdapter,
  ServiceModule,
  startOptions,
  TransportModule,
} from 'tristate-shop/service';

@Controller('api/cats')
class CatsController {
  /** The watcher is a native addon, and esbuild looks for a file beside its own. */
  @Get('packages')
  async usePackages(): Promise<object> {
    return { addon: typeof watcher.subscribe, code: (await transform('1 + 1', { minify: false })).code };
  }

  @Get('client')
  describeClient(@Req() { ip, protocol, host, headers }: FastifyRequest): object {
    return { ip, protocol, host, forwardedFor: headers['x-forwarded-for'], realIp: headers['x-real-ip'] };
  }

  @Sse('events')
  stayQuiet(): Observable<never> {
    return NEVER;
  }

  /** Notes each execution in a file. Then it responds, loses its connection as in a crash, or meets an overload. */
  @All('work')
  work(@Req() request: FastifyRequest, @Query('file') file: string, @Query('end') end?: string): object {
    appendFileSync(file, `${request.method}\n`);
    if (end === 'lost') request.socket.destroy();
    if (end === 'overloaded') throw new Problem('overloaded');
    return { body: request.body };
  }
}

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'cats' }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
  ],
  controllers: [CatsController],
})
class CatsModule {}

await serve(await NestFactory.create(CatsModule, new ServiceAdapter(), startOptions()));
