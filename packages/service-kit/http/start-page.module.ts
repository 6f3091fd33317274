import { Controller, Get, Module, Res } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import { InstanceConfig } from '../config/instance-config.js';
import { startPage } from './start-page.js';

@Controller()
class StartPageController {
  constructor(private readonly config: InstanceConfig) {}

  @Get()
  async open(@Res() reply: FastifyReply): Promise<void> {
    const { consoleUrl } = this.config;
    if (consoleUrl !== undefined) await reply.redirect(consoleUrl, 302);
    else await reply.header('Content-Type', 'text/html; charset=utf-8').send(startPage);
  }
}

/** Leads visitors to the console. At stages with nginx, nginx does this. */
@Module({ controllers: [StartPageController] })
export class StartPageModule {}
