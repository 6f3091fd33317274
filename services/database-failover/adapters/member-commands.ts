import pg from 'pg';
import type { DatabaseMember } from '#database/config.js';
import { clusterTables } from '#database/postgres/cluster-tables.js';
import { formatLsn } from '#database/postgres/position.js';
import {
  clusterDatabase,
  primaryConninfo,
  slotOf,
  failoverRole,
} from '#database/postgres/replication-names.js';
import { assertNever } from '#protocols/assert.js';
import type { Action } from '#protocols/failover/cluster.js';
import type { MemberLink } from './member-link.js';
import { endsOf, unenforcedMark } from './observe-member.js';

const timeoutMs = 3_000;
const checkpointTimeoutMs = 10_000;

/** Commands of the database failover to a member. All are idempotent. */
export class MemberCommands {
  /** @param members with the addresses at which replicas reach them */
  constructor(private readonly members: readonly DatabaseMember[]) {}

  async execute(link: MemberLink, action: Action): Promise<void> {
    switch (action.type) {
      case 'promote':
        return promote(link, action.epoch, action.timeline);
      case 'open':
        return this.open(link, action.epoch, action.isLossless === true);
      case 'synchronize':
        return synchronize(link, action.names, action.applies);
      case 'follow':
        return this.follow(link, action.primary);
      case 'make-read-only':
        return makeReadOnly(link);
      default:
        assertNever(action);
    }
  }

  /** Delays the replay of a replica. */
  async delay(link: MemberLink, delayMs: number): Promise<void> {
    await alter(link, [`recovery_min_apply_delay = ${delayMs}`]);
  }

  private async open(link: MemberLink, epoch: number, isLossless: boolean): Promise<void> {
    await alter(link, ['default_transaction_read_only = off']);
    for (const { name } of this.members.filter((member) => member.name !== link.name))
      await keepLogFor(link, slotOf(name));
    const beganAt = epoch === 1 ? '0/0' : await beginning(link);
    const statements = [
      ...clusterTables,
      // Unlike a table, this comment is readable from every database of a server. So a read can return the
      // epoch of its rows.
      `COMMENT ON DATABASE ${clusterDatabase} IS '${epoch}'`,
      `INSERT INTO epochs VALUES (${epoch}, ${pg.escapeLiteral(link.name)}, ${pg.escapeLiteral(beganAt)}, clock_timestamp(), ${isLossless})
       ON CONFLICT (epoch) DO NOTHING`,
    ];
    // One transaction, so that a disk that is busy with the promotion causes only one wait.
    await link.ask(statements.join(';\n'), [], timeoutMs);
  }

  private async follow(link: MemberLink, primary: string): Promise<void> {
    const address = this.members.find(({ name }) => name === primary);
    if (address === undefined) throw new Error(`${primary} is no member`);
    await alter(link, [
      `primary_conninfo = '${primaryConninfo(link.name, address)}'`,
      `primary_slot_name = '${slotOf(link.name)}'`,
    ]);
  }
}

/**
 * PostgreSQL gives a new timeline the first number without a history file. This replica lacks the files of
 * epochs that it has not joined, so they are created here. They are empty, which PostgreSQL accepts for other
 * timelines.
 */
async function promote(link: MemberLink, epoch: number, timeline: number): Promise<void> {
  const [row] = await link.ask<{ folder: string }>(
    "SELECT current_setting('data_directory') AS folder",
    [],
    timeoutMs,
  );
  for (let skipped = timeline + 1; skipped < epoch; skipped += 1) {
    const file = `pg_wal/${skipped.toString(16).toUpperCase().padStart(8, '0')}.history`;
    const [found] = await link.ask<{ size: string | null }>(
      'SELECT (pg_stat_file($1, true)).size',
      [file],
      timeoutMs,
    );
    if (found !== undefined && found.size !== null) continue;
    const path = pg.escapeLiteral(`${row?.folder ?? ''}/${file}`);
    await link.ask(`COPY (SELECT '# not joined') TO ${path}`, [], timeoutMs);
  }
  await link.ask('SELECT pg_promote(false)', [], timeoutMs);
}

/** ALTER SYSTEM has no parameters. The values are names of members, which the configuration has checked. */
async function alter(link: MemberLink, settings: readonly string[]): Promise<void> {
  for (const setting of settings) await link.ask(`ALTER SYSTEM SET ${setting}`, [], timeoutMs);
  await link.ask('SELECT pg_reload_conf()', [], timeoutMs);
}

/**
 * A session shows `synchronous_standby_names` as soon as it has read the file. But commits wait only after the
 * checkpointer has read a value that is not empty, which can take seconds while it syncs files (PostgreSQL's syncrep.c,
 * `SyncRepUpdateSyncStandbysDefined`). So the first value has a mark, with which an observation does not trust it. The
 * checkpointer reads the file between two checkpoints, and therefore before the second checkpoint at the latest.
 */
async function synchronize(link: MemberLink, names: readonly string[], applies: boolean): Promise<void> {
  const quoted = names.map((name) => `"${name}"`);
  const setting = (list: readonly string[]): string =>
    `synchronous_standby_names = '${list.length === 0 ? '' : `ANY 1 (${list.join(', ')})`}'`;
  const [row] = await link.ask<{ names: string }>(
    "SELECT current_setting('synchronous_standby_names') AS names",
    [],
    timeoutMs,
  );
  const isEnforced = row !== undefined && row.names !== '' && !row.names.includes(unenforcedMark);
  if (names.length > 0 && !isEnforced) {
    await alter(link, [setting([unenforcedMark, ...quoted])]);
    await link.ask('CHECKPOINT; CHECKPOINT', [], checkpointTimeoutMs);
  }
  await alter(link, [setting(quoted), `synchronous_commit = ${applies ? 'remote_apply' : 'on'}`]);
}

/** Replicas may still fetch the rest of the log. */
async function makeReadOnly(link: MemberLink): Promise<void> {
  await alter(link, ['default_transaction_read_only = on']);
  await link.ask(
    `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
     WHERE backend_type = 'client backend' AND usename <> $1`,
    [failoverRole],
    timeoutMs,
  );
}

async function keepLogFor(link: MemberLink, slot: string): Promise<void> {
  await link.ask(
    `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
     WHERE slot_name = $1 AND wal_status = 'lost' AND NOT active`,
    [slot],
    timeoutMs,
  );
  await link.ask(
    `SELECT pg_create_physical_replication_slot($1, true)
     WHERE NOT EXISTS (SELECT 1 FROM pg_replication_slots WHERE slot_name = $1)`,
    [slot],
    timeoutMs,
  );
}

/** Position at which the timeline began. */
async function beginning(link: MemberLink): Promise<string> {
  const [row] = await link.ask<{ history: string | null; lsn: string }>(
    `SELECT pg_current_wal_flush_lsn()::text AS lsn,
       pg_read_file('pg_wal/' || substr(pg_walfile_name(pg_current_wal_insert_lsn()), 1, 8) || '.history',
         0, 65536, true) AS history`,
    [],
    timeoutMs,
  );
  const end = endsOf(row?.history ?? '').at(-1);
  return end === undefined ? (row?.lsn ?? '0/0') : formatLsn(end.lsn);
}
