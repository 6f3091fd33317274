/** The participant in an application without a shop: two instances on one PostgreSQL, and the application's own messages. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Test } from '@nestjs/testing';
import {
  Branches,
  Database,
  DatabaseModule,
  defineHandler,
  ParticipantModule,
  participantMigrations,
  refuse,
} from 'tristate-shop/participant';
import { z } from 'zod';
import { newPostgresForTest } from '../integration/postgres-for-test.js';

const add = {
  name: 'add-seats',
  text: 'UPDATE tickets.shows SET free_seats = free_seats + $2 WHERE name = $1 AND free_seats + $2 >= 0 RETURNING name',
};
const changed: string[] = [];
const newHandler = (name: string) =>
  defineHandler({
    schema: 'tickets',
    action: { participant: 'tickets', name, payload: z.object({ show: z.string() }) },
    async apply(sql, { show }) {
      const rows = await sql.run(add, [show, -1]);
      if (show === 'broken') throw new Error('a mistake after the update');
      return rows.length > 0 ? undefined : refuse('sold-out');
    },
    compensate: (sql, { show }) => sql.run(add, [show, 1]),
    changed: ({ show }) => void changed.push(show),
  });
const [book, upgrade] = [newHandler('book'), newHandler('upgrade')];

let apps = [];
let one, other, database;
const outside = process.env;

beforeAll(async () => {
  const { connectionString: url } = await newPostgresForTest().create('own_application');
  process.env = {};
  const migrations = participantMigrations('tickets', 'examples/tickets/migrations');
  const start = async () => {
    const imports = [
      DatabaseModule.forRootAsync({ useFactory: () => ({ url, migrations }) }),
      ParticipantModule.forRoot(),
    ];
    return (await Test.createTestingModule({ imports }).compile()).init();
  };
  apps = await Promise.all([start(), start()]);
  [one, other] = apps.map((app) => app.get(Branches));
  database = apps[0].get(Database);
});
afterAll(async () => {
  process.env = outside;
  await Promise.all(apps.map((app) => app.close()));
});

async function newShow(show: string, seats = 5) {
  await database.run({ name: 'add-show', text: 'INSERT INTO tickets.shows VALUES ($1, $2)' }, [show, seats]);
  const read = { name: 'read-show', text: 'SELECT free_seats FROM tickets.shows WHERE name = $1' };
  return { payload: { show }, free: async () => (await database.run(read, [show]))[0].free_seats };
}
const done = { outcome: 'done' };
const refused = (code: string) => ({ outcome: 'refused', code });

it('gives copies of a message that reach two instances at once one effect', async () => {
  const { payload, free } = await newShow('copies');
  const copies = (send) => Promise.all([one, other, one, other].map(send));
  expect(await copies((branches) => branches.apply(book, '订单 1', payload))).toEqual(Array(4).fill(done));
  expect(await free()).toBe(4);
  expect(await copies((branches) => branches.cancel(book, '订单 1'))).toEqual(Array(4).fill(done));
  expect(await free()).toBe(5);
});

it('refuses work that its cancellation has overtaken, and repeats a refusal', async () => {
  const { payload, free } = await newShow('late', 1);
  expect(await one.cancel(book, 'late')).toEqual(done);
  expect(await other.apply(book, 'late', payload)).toEqual(refused('cancelled'));
  expect([await one.apply(book, 'first', payload), await one.apply(book, 'second', payload)]).toEqual([
    done,
    refused('sold-out'),
  ]);
  await one.cancel(book, 'first');
  expect([await other.apply(book, 'second', payload), await free()]).toEqual([refused('sold-out'), 1]);
});

it('keeps the branches of two handlers with the same id apart', async () => {
  const { payload, free } = await newShow('two');
  await one.apply(book, 'shared', payload);
  await one.apply(upgrade, 'shared', payload);
  expect(await free()).toBe(3);
});

it('confirms only what it has tried, and cancels nothing that is confirmed', async () => {
  const { payload, free } = await newShow('tcc');
  expect(await one.confirm(book, 'tcc')).toEqual(refused('unknown-transaction'));
  expect([await one.try(book, 'tcc', payload), await other.confirm(book, 'tcc', payload)]).toEqual([
    done,
    done,
  ]);
  expect([await one.cancel(book, 'tcc', payload), await free()]).toEqual([refused('contradiction'), 4]);
  expect(changed.filter((show) => show === 'tcc')).toHaveLength(2);
});

it('has no effect after a wrong payload, a missing id, or a step that throws', async () => {
  const { payload, free } = await newShow('broken');
  expect(await one.apply(book, 'wrong', { show: 7 })).toEqual({
    ...refused('invalid-payload'),
    detail: expect.stringContaining('show'),
  });
  await expect(one.apply(book, undefined, payload)).rejects.toThrow('needs the id of its message');
  await expect(one.apply(book, 'throws', payload)).rejects.toThrow('a mistake after the update');
  expect(await free()).toBe(5);
});

it.each([
  [undefined, 'pass `url`'],
  ['localhost:5432', 'url must be postgres://'],
])('names the mistake of the url %s', async (url, advice) => {
  await expect(
    Test.createTestingModule({ imports: [DatabaseModule.forRoot({ url })] }).compile(),
  ).rejects.toThrow(advice);
});

it.each([
  [{ name: 'misspelt', text: 'SELECT FROM tickets.shoes' }, 'relation "tickets.shoes" does not exist'],
  [{ name: 'save-work', text: 'SELECT 1' }, "'save-work' was used for a different statement"],
])('reports the statement %j as a mistake, and not as an outage', async (statement, cause) => {
  const step = (sql) => sql.run(statement, []);
  const wrong = defineHandler({ schema: 'tickets', action: book.action, apply: step, compensate: step });
  await expect(one.apply(wrong, statement.name, { show: '' })).rejects.toThrow(cause);
});

it('refuses a module that is imported twice', async () => {
  const imports = [1, 2].map(() => DatabaseModule.forRoot({ url: database.connectionString }));
  await expect(Test.createTestingModule({ imports }).compile()).rejects.toThrow(
    'DatabaseModule is imported twice',
  );
});
