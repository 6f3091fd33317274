import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import pg from 'pg';
import { root } from '#bootstrap/shared/folders.mjs';
import { findFreePorts } from '#launcher/system/ports.js';
import { readCommands } from '../../support/manual-commands.js';
import { newOwnPostgresForTest } from '../../system/integration/postgres-for-test.js';
import { stopWhenOrphaned } from '../containers/engine.js';
import type { Section } from './section.js';

const page = 'use-in-your-application.md';

/** The migrations that the page's sentences describe, by their files. */
const migrations = Object.fromEntries(
  readFileSync(`${root}/docs/guide/${page}`, 'utf8')
    .matchAll(/`([\w/-]+\.sql)` \w+ `(CREATE .+?)`/g)
    .map(([, file, sql]) => [file, sql]),
);

const seatsApp = `
import { Controller, Delete, Module, Param, Post, Put } from '@nestjs/common';
import { checkSeats } from './check-seats.js';
import { Seats, SeatsModule } from './seats.js';

@Controller()
class SeatsController {
  constructor(private seats: Seats) {}
  @Put('seats/:id') book(@Param('id') id: string) { return this.seats.book(id, 'Hamlet'); }
  @Delete('seats/:id') cancel(@Param('id') id: string) { return this.seats.cancel(id); }
  @Post('check') check() { return checkSeats().then(() => 'passed', String); }
}

@Module({ imports: [SeatsModule], controllers: [SeatsController] })
export class AppModule {}`;

/** As most servers are configured: without prepared transactions. */
async function startDatabase(started: AsyncDisposableStack): Promise<string> {
  return started.adopt(await newOwnPostgresForTest(0), (server) => server.remove()).createOwner('theatre');
}

export const participantSection: Section = {
  heading: 'Participant',
  files: { ...migrations, 'src/seats-app.ts': seatsApp },
  async check({ startApp, started }) {
    const variables = { DATABASE_URL: await startDatabase(started) };
    const urls = await Promise.all([1, 2].map(() => startApp('./seats-app.js', variables)));
    const client = started.adopt(new pg.Client(variables.DATABASE_URL), (one) => one.end());
    await client.connect();
    await client.query(`INSERT INTO tickets.shows VALUES ('Hamlet', 2)`);
    /** Sends ten copies at once, and returns their distinct results and the free seats. */
    const send = async (method: string, id: string) => {
      const copies = Array.from({ length: 10 }, (_, index) =>
        fetch(`${urls[index % 2]}/seats/${id}`, { method }),
      );
      const results = await Promise.all(copies.map(async (copy) => (await copy).json()));
      const { rows } = await client.query('SELECT free FROM tickets.shows');
      return [...new Set(results.map(({ outcome, code }) => code ?? outcome)), rows[0].free];
    };
    assert.deepEqual(await send('PUT', 'a'), ['done', 1]);
    assert.deepEqual(await send('DELETE', 'late'), ['done', 1]);
    assert.deepEqual(await send('PUT', 'late'), ['cancelled', 1]);
    assert.deepEqual(await send('PUT', 'b'), ['done', 0]);
    assert.deepEqual(await send('PUT', 'c'), ['sold-out', 0]);
    assert.deepEqual(await send('DELETE', 'a'), ['done', 1]);
  },
};

export const checkSection: Section = {
  heading: 'Check a handler',
  platforms: ['Express'],
  files: {},
  async check({ startApp, started }) {
    const url = await startApp('./seats-app.js', { DATABASE_URL: await startDatabase(started) });
    assert.equal(await (await fetch(`${url}/check`, { method: 'POST' })).text(), 'passed');
  },
};

const pointsApp = `
import { Controller, Get, Module } from '@nestjs/common';
import { ConsistentReader } from 'tristate-shop/service';

@Controller('api/points')
class PointsController {
  constructor(private reader: ConsistentReader) {}
  @Get() list() { return this.reader.run({ name: 'count', text: 'SELECT count(*)::int AS awards FROM points.awards' }, []); }
}

@Module({ controllers: [PointsController] })
export class AppModule {}`;

export const serviceSection: Section = {
  heading: 'A whole service',
  platforms: ['Fastify'],
  files: { 'src/app.module.ts': pointsApp },
  async check({ started, user }) {
    const [port, consolePort] = await findFreePorts(2);
    const down = ['tristate', 'down', '--delete-data', '--state', `${user.home}/.local/share/tristate/state`];
    const watcher = stopWhenOrphaned(`${user.folder}/node_modules/.bin/tristate`, ...down.slice(1));
    started.defer(() => void watcher.kill('SIGKILL'));
    started.defer(() => void user.run('npx', ...down));
    const outputs: Record<string, string> = {};
    for (const { line } of readCommands(page).filter(({ heading }) => heading === this.heading)) {
      const [, , command = ''] = line.split(' ');
      if (command === 'down') {
        const awards = await fetch(`http://localhost:${port}/api/points`, {
          headers: { 'X-Consistency': 'strong' },
        });
        assert.deepEqual(await awards.json(), [{ awards: 1 }]);
        assert.match(user.run('npx', 'tristate', 'members'), /points-2 .*alive/);
      }
      const ports = command === 'up' ? ` --port ${port} --console-port ${consolePort}` : '';
      outputs[command] = user.run('sh', '-c', line + ports);
    }
    assert.match(outputs.order, /points-[12]/);
    assert.match(outputs.verify, /✓ .*points/);
  },
};
