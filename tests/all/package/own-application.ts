import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '#bootstrap/shared/folders.mjs';
import { findFreePorts } from '#launcher/system/ports.js';
import { answersOk } from '#launcher/system/readiness.js';
import { readCommands } from '../../support/manual-commands.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { Steps } from '../containers/steps.js';
import { cacheSection } from './cache-section.js';
import { pack } from './installations.js';
import { NewUser } from './new-user.js';
import { checkSection, participantSection, serviceSection } from './participant-sections.js';
import type { Section, StartApp } from './section.js';

const page = 'use-in-your-application.md';
/** One entry for each heading of the page that has code. */
const sections: readonly Section[] = [cacheSection, participantSection, checkSection, serviceSection];

const maxLines = 20;
const deadlineMs = 30_000;
const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** As `nest new` writes them. */
const dependencies = {
  '@nestjs/common': '^12.0.1',
  '@nestjs/core': '^12.0.1',
  '@nestjs/platform-express': '^12.0.1',
  'reflect-metadata': '^0.2.2',
  rxjs: '^7.8.1',
  '@types/node': '^24.0.0',
  typescript: '^6.0.2',
};
const compilerOptions = {
  module: 'nodenext',
  target: 'ES2023',
  types: ['node'],
  strict: true,
  declaration: true,
  isolatedModules: true,
  emitDecoratorMetadata: true,
  experimentalDecorators: true,
  skipLibCheck: true,
  rootDir: 'src',
  outDir: 'dist',
};

/** Takes the file of a root module, the platform, and the port. */
const main = `
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';

const [file, platform, port] = process.argv.slice(2);
void import(file).then(async ({ AppModule }) => {
  const app = await NestFactory.create(AppModule, platform === 'Fastify' ? new FastifyAdapter() : new ExpressAdapter());
  process.once('SIGTERM', () => void app.close());
  app.getHttpAdapter().get('/ready', (_request, reply) => reply.send());
  await app.listen(port, '127.0.0.1');
});`;

/** Puts the code of the page into a Nest project outside the checkout, and runs it. */
export async function checkOwnApplication(steps: Steps): Promise<void> {
  const user = new NewUser();
  try {
    await steps.run('a Nest project installs the tarball, and has each peer dependency once', () =>
      install(user),
    );
    await steps.run('the types of all entry points are complete', () => checkTypes(user));
    await steps.run('the cache loads neither gRPC nor pg nor Fastify', () => checkLoadedPackages(user));
    for (const type of ['module', 'commonjs']) {
      await steps.run(`the code of the guide compiles (${type})`, () => compile(user, type));
      for (const section of sections)
        for (const platform of section.platforms ?? ['Express', 'Fastify'])
          await steps.run(`${section.heading} works on ${platform} (${type})`, () =>
            runSection(user, section, platform),
          );
    }
  } finally {
    user.remove();
  }
}

function write(user: NewUser, files: Record<string, string | object>): void {
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(user.folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
  }
  user.takeHome();
}

function install(user: NewUser): void {
  write(user, { 'package.json': { dependencies, scripts: { build: 'tsc' } } });
  user.run('npm', 'install');
  user.run('cp', pack(user), '.');
  for (const { heading, line } of readCommands(page)) if (heading === 'Install') user.run('sh', '-c', line);
  const folders = user.run('npm', 'ls', '--all', '--parseable').split('\n');
  for (const name of Object.keys(manifest.peerDependencies))
    assert.equal(folders.filter((folder) => folder.endsWith(`/node_modules/${name}`)).length, 1, name);
}

/** With `skipLibCheck`, an import that does not resolve would silently become `any`. */
function checkTypes(user: NewUser): void {
  const names = Object.keys(manifest.exports).filter((name) => !name.endsWith('.json'));
  write(user, {
    'entries/all.mts': names.map((name) => `import '${path.posix.join(manifest.name, name)}';`).join('\n'),
    'entries/tsconfig.json': {
      compilerOptions: { ...compilerOptions, skipLibCheck: false, rootDir: '.', outDir: 'dist' },
    },
  });
  const output = user.run('sh', '-c', 'npx tsc --project entries || true');
  assert.deepEqual(
    output.match(/^(entries\/|error |node_modules\/tristate-shop\/(?!node_modules)).*/gm),
    null,
  );
  user.run('node', 'entries/dist/all.mjs');
  // CommonJS cannot require a module that has a top-level `await`.
  user.run('node', '--eval', "require('./entries/dist/all.mjs')");
}

function checkLoadedPackages(user: NewUser): void {
  const script = `module.registerHooks({ load: (url, context, next) => (console.log(url), next(url, context)) });
    await import('tristate-shop/cache');`;
  const loaded = user.run(
    'node',
    '--input-type=module',
    '--eval',
    `import module from 'node:module'; ${script}`,
  );
  assert.match(loaded, /node_modules\/ioredis\//);
  assert.equal(loaded.match(/node_modules\/(@grpc|pg|fastify|@nestjs\/platform-\w+)\/.*/g), null);
}

/** Returns the blocks below a heading that name a file after their language, by that file. */
function readBlocks(heading: string): Record<string, string> {
  const parts = readFileSync(path.join(root, 'docs/guide', page), 'utf8').split(/^## /m);
  const text = parts.find((part) => part.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...text.matchAll(/^```\w+ (\S+)\n([^]*?)^```/gm)].map(([, file, code]) => [file, code]);
  const lines = blocks.flatMap(([, code]) => code.trimEnd().split('\n')).length;
  assert.ok(lines > 0 && lines <= maxLines, `"${heading}" has ${lines} lines of code`);
  return Object.fromEntries(blocks);
}

function compile(user: NewUser, type: string): void {
  write(user, { 'tsconfig.json': { compilerOptions, include: ['src'] }, 'src/main.ts': main });
  for (const { heading, files } of sections) write(user, { ...files, ...readBlocks(heading) });
  user.run('npm', 'pkg', 'set', `type=${type}`);
  user.run('npx', 'tsc');
}

async function runSection(user: NewUser, section: Section, platform: string): Promise<void> {
  await using started = new AsyncDisposableStack();
  const startApp: StartApp = async (file, variables) => {
    const [port = 0] = await findFreePorts(1);
    const app = user.start('node', ['dist/main.js', file, platform, String(port)], variables);
    let output = '';
    for (const stream of [app.stdout, app.stderr]) stream.on('data', (chunk) => (output += chunk));
    const ended = once(app, 'close');
    started.defer(async () => {
      app.kill('SIGTERM');
      using _timer = setTimeout(() => app.kill('SIGKILL'), deadlineMs);
      assert.deepEqual(
        await ended,
        [0, null],
        `The application must end by itself after app.close().\n${output}`,
      );
    });
    const isReady = async () => app.exitCode !== null || (await answersOk(port, '/ready')) || undefined;
    await waitUntil('the start of the application', deadlineMs, isReady, () => output);
    assert.equal(app.exitCode, null, output);
    return `http://127.0.0.1:${port}`;
  };
  await section.check({ startApp, started, user });
}
