import { Readable } from 'node:stream';
import {
  All,
  Body,
  Controller,
  Get,
  Header,
  Headers,
  HostParam,
  HttpCode,
  Ip,
  Logger,
  Module,
  Param,
  Post,
  Query,
  Redirect,
  Req,
  Res,
  Sse,
  StreamableFile,
  Version,
} from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { of } from 'rxjs';

@Controller('routes')
class RoutesController {
  private readonly logger = new Logger(RoutesController.name);

  @Post('parts/:id')
  @HttpCode(202)
  @Header('Cache-Control', 'no-store')
  parts(
    @Param('id') id: string,
    @Query('tag') tag,
    @Body('name') name,
    @Headers('x-colour') colour,
    @Ip() ip,
  ) {
    return { id, tag, name, colour, ip };
  }

  @All('any/*')
  any(@Req() { method }: FastifyRequest, @Param('*') rest: string) {
    return { method, rest };
  }

  @Get('redirect')
  @Redirect('/first', 301)
  redirect(@Query('url') url?: string) {
    return url === undefined ? undefined : { url, statusCode: 302 };
  }

  @Get('reply')
  reply(@Res() reply: FastifyReply) {
    void reply.status(206).send({ by: 'reply' });
  }

  @Get('passthrough')
  passthrough(@Res({ passthrough: true }) reply: FastifyReply) {
    void reply.status(203);
    return of({ by: 'observable' });
  }

  @Get('file')
  file() {
    return new StreamableFile(Readable.from(['a,', 'b']), { type: 'text/csv' });
  }

  @Sse('events')
  events() {
    return of({ data: 'purr' });
  }

  @Get('version')
  @Version('2')
  version() {
    return { version: 2 };
  }

  @Get('log')
  log() {
    this.logger.log({ fed: 'Tom' });
  }
}

@Controller({ path: 'hosts', host: ':first.0.0.1' })
class HostsController {
  @Get()
  show(@HostParam('first') first: string) {
    return { first };
  }
}

@Module({ controllers: [RoutesController, HostsController] })
export class ControllersModule {}
