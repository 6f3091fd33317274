/** Statements of the superuser, on a running server or on a data folder without a server. */
import { Failure } from '#client/failure.js';
import { bash, type Dialogue, type Shell, type Words } from './shell.js';

/** Runs a statement in a database, and returns its only value as text. The text is empty for NULL. */
export type Sql = (database: string, statement: string) => Promise<string>;

export interface RunningServer {
  readonly shell: Shell;
  readonly folder: string;
  /** The options with which psql connects as the superuser. */
  readonly asSuperuser: Words;
  /** pg_basebackup with the options of its connection. */
  readonly baseBackup: Words;
}

function psql({ asSuperuser }: RunningServer, database: string): Words {
  return ['psql', '-XAtwq', ...asSuperuser, '--dbname', database];
}

export function sqlOfServer(server: RunningServer): Sql {
  return (database, statement) => server.shell.run([...psql(server, database), '--command', statement]);
}

const oneLine = (statement: string): string => statement.replaceAll(/\s*\n\s*/g, ' ');

/** One connection, for what lasts as long as a session: locks and temporary slots. */
export class Session {
  private readonly dialogue: Dialogue;

  constructor(
    private readonly server: RunningServer,
    database: string,
  ) {
    this.dialogue = server.shell.talk(psql(server, database));
  }

  /** Returns the rows, with `|` between the columns. @throws Failure whose `code` is the SQLSTATE */
  async ask(statement: string): Promise<string[]> {
    const text = `${oneLine(statement)};\n\\echo END :SQLSTATE :LAST_ERROR_MESSAGE`;
    const rows = await this.dialogue.ask(text, (line) => line.startsWith('END '));
    const [, code, ...message] = (rows.pop() ?? '').split(' ');
    if (code === '00000') return rows;
    throw new Failure(`${this.server.shell.name}: ${message.join(' ')}`, { code });
  }

  close(): Promise<void> {
    return this.dialogue.close();
  }
}

/**
 * PostgreSQL's single-user mode first replays the folder's log. It opens no port, needs no password, and ends with its
 * input. The limits must be at least as high as those of the server that wrote the log.
 */
const singleUser = `
  prepared=$(pg_controldata "$1" | sed -n 's/^max_prepared_xacts setting: *//p')
  [ "$(uname)" != Linux ] || export sync='-c recovery_init_sync_method=syncfs'
  exec postgres --single -D "$1" $sync -c exit_on_error=on -c log_checkpoints=off -c shared_buffers=16MB \
    -c dynamic_shared_memory_type=mmap -c max_prepared_transactions="$prepared" -c wal_level=logical \
    -c max_replication_slots=32 -c synchronous_commit=local -c default_transaction_read_only=off \
    -c restore_command=false -c hot_standby=off "$2"`;

export function sqlOfFolder(shell: Shell, folder: string): Sql {
  return async (database, statement) => {
    const words = ['env', 'LC_ALL=C', ...bash(singleUser, folder, database)];
    const output = await shell.run(words, [`${oneLine(statement)}\n`]);
    // The mode prints a value as `1: name = "value"	(typeid = …`.
    return /\b1: \S+ = "(.*)"\t\(typeid/.exec(output)?.[1] ?? '';
  };
}

/** Lists the databases of the shop. Each has an owner of its name, which tells it from a database of the user. */
export async function listDatabases(sql: Sql): Promise<string[]> {
  const names = await sql(
    'postgres',
    `SELECT string_agg(datname, ' ' ORDER BY datname) FROM pg_database
     WHERE datname = pg_get_userbyid(datdba) AND datname ~ '^\\w+$' AND datname <> 'postgres'`,
  );
  return names.split(' ').filter((name) => name !== '');
}

/** True for the databases that have the orders of stages 8 and 9. */
export const isOrderShard = (database: string): boolean => /^shop_order(_\d)?$/.test(database);

export async function hasTable(sql: Sql, database: string, table: string): Promise<boolean> {
  return (await sql(database, `SELECT to_regclass('${table}')`)) !== '';
}

/** The number of orders of any status, by the name of each database that has a table of orders. */
export type OrderCounts = ReadonlyMap<string, number>;

export async function countOrders(sql: Sql, databases?: readonly string[]): Promise<OrderCounts> {
  const counts = new Map<string, number>();
  for (const database of databases ?? (await listDatabases(sql)))
    if (await hasTable(sql, database, 'orders.orders'))
      counts.set(database, Number(await sql(database, 'SELECT count(*) FROM orders.orders')));
  return counts;
}

export function joinCounts(all: readonly OrderCounts[]): OrderCounts {
  return new Map(all.flatMap((counts) => [...counts]));
}

export function sumOf(counts: OrderCounts): number {
  return [...counts.values()].reduce((sum, count) => sum + count, 0);
}

/** For example `1 order`, or `170 orders (150 in orders, 20 in shop)`. */
export function describeOrders(counts: OrderCounts): string {
  const sum = sumOf(counts);
  const parts = [...counts].flatMap(([name, count]) =>
    count === 0 ? [] : `${count.toLocaleString('en')} in ${name}`,
  );
  return `${sum.toLocaleString('en')} order${sum === 1 ? '' : 's'}${parts.length > 1 ? ` (${parts.join(', ')})` : ''}`;
}
