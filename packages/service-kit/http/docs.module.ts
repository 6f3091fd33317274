import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Controller, Get, Module, Param, Res } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyInstance, FastifyReply } from 'fastify';
import { Problem } from '#contract/errors/problem.js';
import { Pace } from '../overload/pace.js';
import { DeclareRoute } from './route-declaration.js';

/** Written by the build (services/monolith/write-openapi.ts). */
const document = new URL('../../../openapi.json', import.meta.url);

const swaggerUi = dirname(createRequire(import.meta.url).resolve('swagger-ui-dist/package.json'));

const assets: Readonly<Record<string, string>> = {
  'swagger-ui.css': 'text/css; charset=utf-8',
  'swagger-ui-bundle.js': 'text/javascript; charset=utf-8',
};

const page = `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>Tristate API</title>
    <link rel="stylesheet" href="/api/docs/swagger-ui.css">
  </head>
  <body>
    <div id="ui"></div>
    <script src="/api/docs/swagger-ui-bundle.js"></script>
    <script src="/api/docs/start.js"></script>
  </body>
</html>
`;

const start = `SwaggerUIBundle({ url: '/api/openapi.json', dom_id: '#ui', persistAuthorization: true });\n`;

const contents = new Map<string | URL, Buffer>();

/** All responses share one copy of a file, so that a client that does not read costs no memory and no open file. */
function contentOf(path: string | URL): Buffer {
  return contents.getOrInsertComputed(path, () => readFileSync(path));
}

/** The kernel keeps up to 2 MB for each client that does not read its file. */
const files = new Pace({ perSecond: 10, burst: 30, maxWaitMs: 2_000 });

@Controller('api')
class DocsController {
  @Get('openapi.json')
  @DeclareRoute({ pace: files })
  async describe(@Res() reply: FastifyReply): Promise<void> {
    await reply.header('Content-Type', 'application/json; charset=utf-8').send(contentOf(document));
  }

  @Get('docs')
  async show(@Res() reply: FastifyReply): Promise<void> {
    await reply.header('Content-Type', 'text/html; charset=utf-8').send(page);
  }

  @Get('docs/:file')
  @DeclareRoute({ pace: files })
  async asset(@Param('file') file: string, @Res() reply: FastifyReply): Promise<void> {
    if (file === 'start.js') {
      await reply.header('Content-Type', 'text/javascript; charset=utf-8').send(start);
      return;
    }
    const type = Object.hasOwn(assets, file) ? assets[file] : undefined;
    if (type === undefined) throw new Problem('not-found');
    await reply.header('Content-Type', type).send(contentOf(join(swaggerUi, file)));
  }
}

/** The description of the API, as a page and as a file. */
@Module({ controllers: [DocsController] })
export class DocsModule {
  constructor({ httpAdapter }: HttpAdapterHost) {
    // Nest removes a trailing slash from the path of a controller's route, so this route is Fastify's own.
    httpAdapter
      .getInstance<FastifyInstance>()
      .get('/api/docs/', (_, reply) => reply.header('Content-Type', 'text/html; charset=utf-8').send(page));
  }
}
