import { z } from 'zod';
import type { DatabaseMember } from '#database/config.js';
import { parseLsn } from '#database/postgres/position.js';
import { noSending, type Sending } from '#protocols/failover/cluster.js';
import type { Observation } from '../domain/observation.js';
import type { MemberLink } from './member-link.js';

/**
 * Silence after which a replica counts as disconnected. The lease causes regular writes, so connected
 * replicas respond.
 */
const attachedMs = 2_000;

/** A name in `synchronous_standby_names` that no server has. While it is there, commits may not wait yet. */
export const unenforcedMark = 'not_enforced_yet';

const walFile = `'^[0-9A-F]{24}$'`;

/**
 * Returns SQL that reads the server-wide value of a setting. If a default of a role or a database overrides that value
 * on this connection, the SQL reads it from the server's configuration files. Most servers have no such defaults, so the
 * SQL checks for them first, and usually skips the files.
 */
const serverSetting = (name: string): string => `
  CASE WHEN NOT EXISTS (SELECT FROM pg_db_role_setting) THEN current_setting('${name}') ELSE (
    SELECT CASE WHEN source IN ('default', 'configuration file', 'command line') THEN setting ELSE coalesce(
      (SELECT setting FROM pg_file_settings WHERE name = '${name}' ORDER BY seqno DESC LIMIT 1), boot_val) END
    FROM pg_settings WHERE name = '${name}'
  ) END`;

/**
 * One statement, so that the values are consistent. A replica's timeline comes from the newest file of its
 * log, since pg_control has only that of its latest restart point.
 *
 * Listing the log's folder takes longer with each of its files, so a primary skips it while all replicas are connected.
 * Its oldest file only decides whether a disconnected replica must be cloned.
 *
 * If `synchronous_commit` is neither `on` nor `remote_apply`, commits do not wait until a replica has them on disk,
 * whatever `synchronous_standby_names` says. The statement then returns an empty `names`, so that the database failover
 * writes both settings again.
 */
const look = (replicas: number): string => `
  WITH self AS MATERIALIZED (SELECT pg_is_in_recovery() AS recovering), files AS (
    SELECT max(name) AS newest, min(substr(name, 9)) AS oldest FROM pg_ls_waldir()
    WHERE name ~ ${walFile} AND (
      (SELECT recovering FROM self)
      OR (SELECT count(*) FROM pg_replication_slots WHERE slot_type = 'physical' AND active) < ${replicas}
    )
  ), wal AS (
    SELECT oldest,
      substr(CASE WHEN recovering THEN newest ELSE pg_walfile_name(pg_current_wal_lsn()) END, 1, 8) AS timeline
    FROM self, files
  ), settings AS MATERIALIZED (
    SELECT ${serverSetting('synchronous_commit')} AS commits, ${serverSetting('default_transaction_read_only')} AS read_only
  )
  SELECT recovering, wal.timeline, wal.oldest,
    CASE WHEN recovering THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
      ELSE pg_current_wal_flush_lsn() END::text AS lsn,
    CASE WHEN recovering THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END::text AS replayed,
    NOT recovering OR pg_last_wal_receive_lsn() IS NOT NULL AS complete,
    pg_size_bytes(current_setting('wal_segment_size'))::int AS "segmentBytes",
    recovering AND EXISTS (SELECT 1 FROM pg_stat_wal_receiver WHERE status = 'streaming') AS streaming,
    current_setting('primary_conninfo') AS conninfo,
    read_only::boolean AS "readOnly",
    CASE WHEN commits IN ('on', 'remote_apply') THEN current_setting('synchronous_standby_names') ELSE '' END AS names,
    commits = 'remote_apply' AS applies,
    (extract(epoch FROM current_setting('recovery_min_apply_delay')::interval) * 1000)::int AS "delayMs",
    (extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000)::float8 AS "behindMs",
    CASE WHEN recovering THEN '[]' ELSE coalesce((
      SELECT json_agg(json_build_object('name', application_name, 'flushed', flush_lsn::text, 'reply', reply_time))
      FROM pg_stat_replication
      WHERE state = 'streaming' AND reply_time IS NOT NULL
    ), '[]') END AS attached,
    CASE WHEN recovering THEN '[]' ELSE coalesce((
      SELECT json_agg(slot_name) FROM pg_replication_slots
      WHERE slot_type = 'physical' AND wal_status IS DISTINCT FROM 'lost'
    ), '[]') END AS slots,
    CASE WHEN recovering THEN NULL
      ELSE pg_read_file('pg_wal/' || wal.timeline || '.history', 0, 65536, true) END AS history,
    to_regclass('epochs') IS NOT NULL AS "hasEpochs"
  FROM self, wal, settings`;

const lookWithEpoch = (replicas: number): string => `
  SELECT * FROM (${look(replicas)}) AS look LEFT JOIN (
    SELECT epoch, began_at_lsn::text AS "beganAtLsn", primary_name AS "epochPrimary"
    FROM epochs ORDER BY epoch DESC LIMIT 1
  ) AS latest ON true, (
    SELECT json_agg(json_build_object('epoch', epoch, 'primary', primary_name, 'beganAt', began_at) ORDER BY epoch DESC) AS lossy
    FROM epochs WHERE epoch > 1 AND to_jsonb(epochs) -> 'is_lossless' IS DISTINCT FROM 'true'
      AND to_jsonb(epochs) -> 'is_restore' IS DISTINCT FROM 'true'
  ) AS losses`;

const lookSchema = z.object({
  recovering: z.boolean(),
  timeline: z.string().nullable(),
  oldest: z.string().nullable(),
  lsn: z.string().nullable(),
  replayed: z.string().nullable(),
  complete: z.boolean(),
  segmentBytes: z.number(),
  streaming: z.boolean(),
  conninfo: z.string(),
  readOnly: z.boolean(),
  names: z.string(),
  applies: z.boolean(),
  delayMs: z.number(),
  behindMs: z.number().nullable(),
  attached: z.array(z.object({ name: z.string(), flushed: z.string().nullable(), reply: z.string() })),
  slots: z.array(z.string()),
  history: z.string().nullable(),
  hasEpochs: z.boolean(),
  epoch: z.number().nullish(),
  beganAtLsn: z.string().nullish(),
  epochPrimary: z.string().nullish(),
  lossy: z.array(z.object({ epoch: z.number(), primary: z.string(), beganAt: z.string() })).nullish(),
});
type Look = z.infer<typeof lookSchema>;

export interface Surroundings {
  /** With the addresses at which replicas reach them. */
  readonly members: readonly DatabaseMember[];
  readonly slotOf: (member: string) => string;
  readonly nowMs: () => number;
}

/** @throws Error after the timeout */
export async function observeMember(
  link: MemberLink,
  { members, slotOf, nowMs }: Surroundings,
  timeoutMs: number,
): Promise<Observation> {
  const askedAtMs = nowMs();
  const told = await lookAt(link, members.length - 1, timeoutMs);
  const { recovering, complete, streaming, readOnly, delayMs, epochPrimary } = told;
  return {
    name: link.name,
    askedAtMs,
    recovering,
    timeline: Number.parseInt(told.timeline ?? '0', 16),
    lsn: parseLsn(told.lsn ?? '0/0'),
    replayed: parseLsn(told.replayed ?? '0/0'),
    complete,
    streaming,
    follows: followed(told.conninfo, members),
    epoch: told.epoch ?? 0,
    ...(typeof epochPrimary === 'string' && { epochPrimary }),
    beganAtLsn: told.beganAtLsn ?? '0/0',
    readOnly,
    delayMs,
    behindMs: told.behindMs ?? undefined,
    lossyFailovers: (told.lossy ?? []).map((one) => ({
      ...one,
      beganAt: new Date(one.beganAt).toISOString(),
    })),
    sending: recovering
      ? { ...noSending, names: namesOf(told.names), applies: told.applies }
      : sendingOf({ ...told, attached: responding(link, told) }, members, slotOf),
  };
}

/** For the link to a primary: the latest replies of its replicas, and the monotonic time at which each was first seen. */
const replies = new WeakMap<MemberLink, ReadonlyMap<string, number>>();

/** A reply has the time of the replica's clock, which may differ from the primary's. So only its changes count. */
function responding(link: MemberLink, { attached }: Look): Look['attached'] {
  const nowMs = performance.now();
  const keyOf = ({ name, reply }: Look['attached'][number]): string => `${name} ${reply}`;
  const seenAtMs = new Map(attached.map(keyOf).map((key) => [key, replies.get(link)?.get(key) ?? nowMs]));
  replies.set(link, seenAtMs);
  return attached.filter((replica) => nowMs - (seenAtMs.get(keyOf(replica)) ?? nowMs) < attachedMs);
}

/** Links whose latest look found the table of epochs. A new cluster lacks it until its first primary opens. */
const withEpochs = new WeakSet<MemberLink>();

async function lookAt(link: MemberLink, replicas: number, timeoutMs: number): Promise<Look> {
  if (!withEpochs.delete(link)) {
    const [row] = await link.ask(look(replicas), [], timeoutMs, 'observe');
    const told = lookSchema.parse(row);
    if (!told.hasEpochs) return told;
  }
  const [row] = await link.ask(lookWithEpoch(replicas), [], timeoutMs, 'observe-with-epoch');
  withEpochs.add(link);
  return lookSchema.parse(row);
}

function sendingOf(told: Look, members: readonly DatabaseMember[], slotOf: Surroundings['slotOf']): Sending {
  const { names, applies, attached, slots, oldest, segmentBytes, history } = told;
  return {
    names: namesOf(names),
    applies,
    attached: attached.map(({ name, flushed }) => ({ name, flushed: parseLsn(flushed ?? '0/0') })),
    keepsFor: members.map(({ name }) => name).filter((name) => slots.includes(slotOf(name))),
    oldest: oldest === null ? 0n : beginningOf(oldest, BigInt(segmentBytes)),
    ends: endsOf(history ?? ''),
  };
}

function namesOf(setting: string): string[] {
  if (setting.includes(unenforcedMark)) return [];
  return [...setting.matchAll(/"([^"]+)"/g)].map(([, name = '']) => name);
}

/** @param file name of a segment without its timeline: two numbers of eight hexadecimal digits */
export function beginningOf(file: string, segmentBytes: bigint): bigint {
  return (BigInt(`0x${file.slice(0, 8)}`) << 32n) + BigInt(`0x${file.slice(8)}`) * segmentBytes;
}

/** Each line of a timeline history file has a timeline, its end, and the cause, separated by tabs. */
export function endsOf(history: string): Sending['ends'] {
  return history
    .split('\n')
    .map((line) => /^(\d+)\t([0-9A-F]+\/[0-9A-F]+)/.exec(line))
    .flatMap((match) =>
      match === null ? [] : [{ timeline: Number(match[1]), lsn: parseLsn(match[2] ?? '0/0') }],
    );
}

function followed(conninfo: string, members: readonly DatabaseMember[]): string | undefined {
  const value = (key: string): string | undefined => new RegExp(`(?:^|\\s)${key}=(\\S+)`).exec(conninfo)?.[1];
  return members.find(({ host, port }) => value('host') === host && value('port') === String(port))?.name;
}
