import { existsSync, statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

import type { DatabaseMember } from '#database/config.js';
import { readClusterRecord, type ClusterRecord } from '#database/postgres/cluster-record.js';
import { decideStart, mustBeReplaced, mustBeSetAside } from '#protocols/failover/decide-start.js';

import type { DataFolders } from '../state/data-folder.js';
import type { PlannedMember } from '../plan/plan.js';
import type { StateFolder } from '../state/state-folder.js';
import type { ProcessPlan, StartReason } from '../supervisor/process-supervisor.js';
import { cloneReplica, writeReplicaSettings } from './clone-replica.js';
import { asSuperuser, isWritable } from './roles.js';
import { planServer, type ServerSettings } from './server.js';
import { inspectFolder, serverFolder } from './server-folder.js';

export interface ServersOptions {
  readonly state: StateFolder;
  readonly folders: DataFolders;
  readonly recordPath: string;
  /** With the addresses of the servers. */
  readonly members: readonly DatabaseMember[];
  /**
   * Addresses that replicas use for the primary. They differ from those of the servers if there is a TCP
   * proxy.
   */
  readonly replicationMembers?: readonly DatabaseMember[];
  readonly settings: Omit<ServerSettings, 'alone'>;
  /** Whether a database failover runs. */
  readonly hasFailover: () => boolean;
  /** Whether a cut or a partition lies between two processes. */
  readonly areSeparated?: ((one: string, other: string) => boolean) | undefined;
  /** The instances of the database failover. */
  readonly failovers?: () => readonly string[];
  /** Number of other running members. */
  readonly liveOthers: (member: string) => number;
  readonly quickDeaths: (member: string) => number;
  readonly onLine: (text: string) => void;
}

const decideEveryMs = 50;
const watchEveryMs = 100;
/** Maximum time between two checks of the data folders while the record does not change. */
const inspectEveryMs = 1_000;
const failedCloneDelayMs = 500;
const cloneAfterMs = 3_000;
const serveEveryMs = 500;

export type PrimaryWork = (primary: DatabaseMember) => Promise<void>;

/**
 * Runs the servers of a cluster in the roles of its record. A server that is not the primary starts as a
 * replica, and is cloned if necessary. A crashed primary waits for a promotion.
 */
export class Servers {
  private isClosed = false;
  private readonly complaints = new Map<string, string>();
  /** Primary in the record, and the time since when. */
  private named = { primary: '', sinceMs: 0 };
  private servedEpoch: number | undefined;

  constructor(private readonly options: ServersOptions) {}

  plan({ name: member, port }: Pick<PlannedMember, 'name' | 'port'>): ProcessPlan {
    const { folders, settings } = this.options;
    const prepare: ProcessPlan['beforeStart'] = (reason, stopped) => this.prepare(member, reason, stopped);
    // A server that ends repeatedly is cloned, so the number of attempts is unlimited.
    const startAttempts = Number.POSITIVE_INFINITY;
    return planServer(folders, {
      ...settings,
      name: member,
      member,
      port,
      alone: false,
      startAttempts,
      prepare,
    });
  }

  /** Current primary, or the one that is being promoted. Without a readable record, the last known one. */
  get primary(): string {
    try {
      return this.readRecord().primary;
    } catch {
      return this.named.primary;
    }
  }

  /** Calls `replace` for each server whose role differs from the record, until `close`. */
  async watch(replace: (member: string) => void): Promise<void> {
    const { members, recordPath } = this.options;
    let changedAtMs: number | undefined;
    let inspectedAtMs = -Infinity;
    while (!this.isClosed) {
      try {
        const { mtimeMs } = statSync(recordPath);
        if (mtimeMs !== changedAtMs || performance.now() - inspectedAtMs >= inspectEveryMs) {
          changedAtMs = mtimeMs;
          inspectedAtMs = performance.now();
          const record = this.readRecord();
          for (const { name } of members)
            if (
              mustBeReplaced(name, record, inspectFolder(this.folderOf(name))) &&
              this.learnsOf(name, record)
            )
              replace(name);
        }
      } catch (error) {
        // All servers keep their roles meanwhile. The launcher reports a state folder that is gone.
        if (existsSync(recordPath)) this.complain(recordPath, `cannot be followed: ${messageOf(error)}`);
      }
      await delay(watchEveryMs, undefined, { ref: false });
    }
  }

  /**
   * Runs `work` on the primary in each epoch, as soon as it accepts writes, until `close`. A promoted replica
   * may lack changes that were made on the previous primary.
   */
  async serveEachPrimary(work: PrimaryWork): Promise<void> {
    while (!this.isClosed) {
      try {
        if (existsSync(this.options.recordPath)) await this.servePrimary(work);
      } catch (error) {
        this.complain(this.primary, `cannot be prepared yet: ${messageOf(error)}`);
      }
      await delay(serveEveryMs, undefined, { ref: false });
    }
  }

  /** Does nothing if the primary waits for its promotion, or if this epoch is complete. */
  async servePrimary(work: PrimaryWork): Promise<void> {
    const { state, members } = this.options;
    const { epoch, primary } = this.readRecord();
    const member = members.find(({ name }) => name === primary);
    if (member === undefined || epoch === this.servedEpoch) return;
    if (!inspectFolder(this.folderOf(primary)).exists) return;
    if (!(await isWritable(state, member.port))) return;
    await work(member);
    this.servedEpoch = epoch;
  }

  /** Cancels waiting starts, and replaces no more replicas. */
  close(): void {
    this.isClosed = true;
  }

  /** The launcher acts for the machine of a server, and that learns nothing across a cut. */
  private learnsOf(member: string, { primary }: ClusterRecord): boolean {
    const { areSeparated = () => false, failovers = () => [] } = this.options;
    const isCutOff = (other: string): boolean => areSeparated(member, other);
    return !isCutOff(primary) && (failovers().length === 0 || !failovers().every(isCutOff));
  }

  private async prepare(member: string, reason: StartReason, stopped: AbortSignal): Promise<void> {
    const sinceMs = performance.now();
    let waiting = false;
    while (!this.isClosed && !stopped.aborted) {
      const record = this.readRecord();
      const decision = decideStart({
        member,
        record,
        folder: inspectFolder(this.folderOf(member)),
        hasCrashed: reason === 'died',
        quickDeaths: this.options.quickDeaths(member),
        heldMs: performance.now() - sinceMs,
        liveOthers: this.options.liveOthers(member),
        hasFailover: this.options.hasFailover(),
        primaryForMs: performance.now() - this.named.sinceMs,
        cloneAfterMs,
      });
      if (decision === 'start') {
        this.follow(member, record);
        return;
      }
      if (decision === 'clone' && (await this.clone(member, record, stopped))) {
        this.follow(member, this.readRecord());
        return;
      }
      // Only the start of the shop creates a database, so `create` waits too.
      if (!waiting && member === record.primary) {
        waiting = true;
        this.options.onLine(`! ${member} is held back until a replica has been promoted`);
      }
      await delay(decideEveryMs);
    }
  }

  /** Returns whether the clone is complete. There is none while the primary rejects writes, or is cut off. */
  private async clone(member: string, record: ClusterRecord, stopped: AbortSignal): Promise<boolean> {
    const { state, folders, onLine } = this.options;
    const primary = this.options.members.find(({ name }) => name === record.primary);
    if (primary === undefined || this.options.areSeparated?.(member, primary.name) === true) return false;
    try {
      await asSuperuser(state, primary.port, async (client) => {
        const answer = await client.query<{ waiting: boolean }>('SELECT pg_is_in_recovery() AS waiting');
        if (answer.rows[0]?.waiting !== false) throw new Error(`${primary.name} is not promoted yet`);
        const keepsData = mustBeSetAside(member, record, inspectFolder(this.folderOf(member)));
        const aside = await cloneReplica({
          client,
          primary,
          replica: member,
          replicaFolder: this.folderOf(member),
          cloneOrder: record.cloneOrders[member] ?? 0,
          keepsData,
          folders,
          stopped,
        });
        const why = keepsData ? 'was passed over by a forced promotion' : `was no copy of ${primary.name}`;
        if (aside !== undefined) onLine(`! ${member} ${why}. Its data is kept in ${aside}.`);
      });
      this.complaints.delete(member);
      onLine(`  ${member} has been cloned from ${primary.name}`);
      return true;
    } catch (error) {
      if (stopped.aborted) return false;
      this.complain(member, `cannot be cloned yet: ${messageOf(error)}`);
      await delay(failedCloneDelayMs);
      return false;
    }
  }

  /** Prints once why a server does not have its role yet. */
  private complain(member: string, text: string): void {
    if (this.isClosed || this.complaints.get(member) === text) return;
    this.complaints.set(member, text);
    this.options.onLine(`! ${member} ${text}`);
  }

  private follow(member: string, { primary }: ClusterRecord): void {
    if (member === primary) return;
    const { members, replicationMembers = members, folders } = this.options;
    const address = replicationMembers.find(({ name }) => name === primary);
    if (address) writeReplicaSettings(this.folderOf(member), member, address, folders.user);
  }

  private readRecord(): ClusterRecord {
    const record = readClusterRecord(this.options.recordPath);
    if (record === undefined) throw new Error(`${this.options.recordPath} is gone`);
    if (record.primary !== this.named.primary)
      this.named = { primary: record.primary, sinceMs: performance.now() };
    return record;
  }

  private folderOf(member: string): string {
    return serverFolder(this.options.folders, member);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
