/** The PostgreSQL servers of a run, which the test reads with SQL instead of asking the shop. */
import assert from 'node:assert/strict';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { clusterOfMember } from '#contract/database/cluster-names.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { HostilePostgres } from '../../integration/hostile-postgres.js';
import type { UsedFolder } from '../used-folder.js';
import { databasesOf } from './dimensions.js';
import type { Visit } from './plan.js';
import { deadlineMs } from './runner.js';

export interface Primary {
  /** The name of the server's process. An external server is named after its first database. */
  readonly name: string;
  readonly cluster: string;
  /** The names of the other members of the cluster, including members that are down. */
  readonly replicas: readonly string[];
  readonly external?: HostilePostgres;
  readonly sql: (database: string, text: string) => Promise<Record<string, string>[]>;
}

/**
 * Reads the synchronous mode of a server. The test's session overrides `synchronous_commit`, so the query takes that
 * setting from the configuration files.
 */
const synchronousMode = `
  SELECT CASE
    WHEN current_setting('synchronous_standby_names') = '' THEN 'none'
    WHEN setting = 'on' OR setting IS NULL THEN 'flush'
    ELSE setting
  END AS mode
  FROM (SELECT (SELECT setting FROM pg_file_settings WHERE name = 'synchronous_commit' ORDER BY seqno DESC LIMIT 1)) AS file`;

export class Servers {
  private readonly external = new Map<string, HostilePostgres>();

  constructor(private readonly folder: UsedFolder) {}

  /**
   * Starts external PostgreSQL servers, as a user would provide them, with deliberately unusual default settings.
   * Returns the options that make `up` use these servers.
   */
  async startExternal(databases: readonly string[], layout: Visit['layout']): Promise<string> {
    const groups = layout === 'shared' ? [databases] : databases.map((name) => [name]);
    for (const group of groups) {
      const [passwordsOf] = this.external.values();
      this.external.set(group[0], await HostilePostgres.start(group, { passwordsOf }));
    }
    const [first] = this.external.values();
    this.folder.environment = first.environment;
    const addresses = Object.fromEntries(
      Array.from(this.external, ([name, { host, port }]) => [name, { host, port }]),
    );
    const separate = ['--set-json', `postgres.external.databases=${JSON.stringify(addresses)}`];
    return [...first.upOptions, ...(layout === 'separate' ? separate : [])].map(shellWord).join(' ');
  }

  async removeExternal(): Promise<void> {
    for (const server of this.external.values()) await server.remove();
  }

  get primaries(): Primary[] {
    const { folder } = this;
    const own = folder.primaries.map((name): Primary => {
      const cluster = clusterOfMember(name);
      const members = folder.run!.acts!.targets.filter(
        (target) => target.kind === 'postgres' && clusterOfMember(target.name) === cluster,
      );
      const replicas = members.map((member) => member.name).filter((member) => member !== name);
      return { name, cluster, replicas, sql: (database, text) => folder.sql(database, text, name) };
    });
    const external = Array.from(this.external, ([name, server]): Primary => ({
      name,
      cluster: name,
      replicas: [],
      external: server,
      sql: (database, text) => server.sql(database, text),
    }));
    return [...own, ...external];
  }

  /** Returns the running primary that has this database, and asserts that no other primary has it. */
  async primaryOf(database: string): Promise<Primary> {
    const found: Primary[] = [];
    for (const primary of this.primaries) if (await hasDatabase(primary, database)) found.push(primary);
    assert.equal(found.length, 1, `${found.length} running primaries have the database ${database}`);
    return found[0];
  }

  /** Asserts that the running servers have the layout and the synchronous mode of the visit. */
  async expectSettings({ stage, layout, synchronous }: Visit): Promise<void> {
    const primaries = await Promise.all(databasesOf(stage).map((name) => this.primaryOf(name)));
    const names = [...new Set(primaries.map(({ name }) => name))];
    assert.equal(
      names.length,
      layout === 'shared' ? 1 : primaries.length,
      `${names.join()} are not ${layout}`,
    );
    for (const primary of this.primaries.filter(({ external }) => external === undefined)) {
      const [{ mode }] = await primary.sql('postgres', synchronousMode);
      assert.equal(mode, synchronous, `${primary.name} has the synchronous mode ${mode}, not ${synchronous}`);
    }
  }

  /**
   * Resolves when each primary accepts sessions, and all its replicas have replayed the WAL that it has written so far.
   */
  async untilReplicated(): Promise<void> {
    for (const { name, replicas, sql } of this.primaries) {
      const poll = (text: string) => sql('postgres', text).catch(() => undefined);
      const [{ lsn }] = await waitUntil(`a session on ${name}`, deadlineMs, () =>
        poll('SELECT pg_current_wal_flush_lsn() AS lsn'),
      );
      const current = `SELECT FROM pg_stat_replication WHERE state = 'streaming' AND replay_lsn >= '${lsn}'`;
      const areCurrent = async () => (await poll(current))?.length === replicas.length || undefined;
      await waitUntil(`current replicas of ${name}`, deadlineMs, areCurrent);
    }
  }
}

async function hasDatabase(primary: Primary, database: string): Promise<boolean> {
  return (await primary.sql('postgres', `SELECT FROM pg_database WHERE datname = '${database}'`)).length > 0;
}
