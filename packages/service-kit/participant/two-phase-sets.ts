import type { Session, Statement } from '#database/postgres/sql.js';
import { SharedQuery } from '#database/postgres/shared-query.js';
import type { Semaphore } from '../overload/semaphore.js';
import type { Clock } from '../runtime/clock.js';
import type { BranchDatabase } from './branch-database.js';
import type { BranchHandler, BranchKey, BranchWork } from './branch-handler.js';
import type { Answer } from './branch-message.js';
import type { PreparedTransactions } from './prepared-transactions.js';
import { preparedByName, SetAliases } from './set-aliases.js';
import { branchesOfSet, nameOfSet } from './set-name.js';

/** What the coordinator has decided about a branch. `abort`: cause of an abort. */
export interface Decision {
  readonly abort: string | undefined;
}

/** A prepared transaction for which some of the decisions have arrived. */
interface OpenSet {
  /** As the server knows it. */
  readonly name: string;
  readonly fullName: string;
  readonly branches: readonly BranchKey[];
  readonly decisions: Map<string, Decision>;
  /** They get the size of the set, or undefined if another instance has ended it. */
  readonly waiting: {
    readonly resolve: (size: number | undefined) => void;
    readonly reject: (error: unknown) => void;
  }[];
  isEnding: boolean;
  cancelExchange: () => void;
}

/** Time for the other decisions of a set. Then they may have reached other instances of the service. */
const exchangeAfterMs = 100;
/** Maximum number of branches whose prepared transaction is in memory. */
const maxKnown = 4_096;

interface SetsParts {
  readonly database: BranchDatabase;
  readonly handler: BranchHandler;
  readonly prepared: PreparedTransactions;
  /** Limits the statements that wait for locks. */
  readonly work: Semaphore;
  readonly clock: Clock;
}

/**
 * Branches of 2PC that share a prepared transaction. PostgreSQL can only commit or abort it as a whole. So the set
 * waits for the decisions about all of its branches. If they differ, the set commits, and the aborted branches are
 * compensated at once. A decision to abort is durable before such a commit, so the compensation survives a crash. Branches
 * that cannot be compensated are confirmed one by one instead.
 */
export class TwoPhaseSets {
  private readonly open = new Map<string, OpenSet>();
  /** Names of the prepared transactions, by branch. A missing one is found in the database. */
  private readonly names = new Map<string, string>();
  private readonly listed: SharedQuery<ReadonlyMap<string, string>>;
  private readonly aliases: SetAliases;
  private readonly store: Statement<never>;
  private readonly read: Statement<{ gid: string; branch: number; abort: string | null }>;
  private readonly findUndoing: Statement<unknown>;
  private readonly drop: Statement<never>;

  constructor(private readonly parts: SetsParts) {
    const { database, handler } = parts;
    this.aliases = new SetAliases(database, handler.schema);
    const listPrepared: Statement<{ name: string }> = {
      name: `${handler.schema}-list-prepared`,
      text: `SELECT name FROM ${preparedByName(handler.schema)}`,
    };
    this.listed = new SharedQuery(async () => namesByBranch(await database.run(listPrepared, [])));
    const table = `${handler.schema}.set_decisions`;
    this.store = {
      name: `${handler.schema}-store-decisions`,
      text: `
        INSERT INTO ${table} (gid, branch, abort) SELECT * FROM unnest($1::uuid[], $2::smallint[], $3::text[])
        ON CONFLICT DO NOTHING`,
    };
    this.read = {
      name: `${handler.schema}-read-decisions`,
      text: `SELECT gid::text, branch, abort FROM ${table} WHERE gid = ANY ($1::uuid[])`,
    };
    this.findUndoing = {
      name: `${handler.schema}-find-undoing`,
      text: `
        SELECT 1 FROM ${table} JOIN ${handler.schema}.fence USING (gid, branch)
        WHERE abort IS NOT NULL AND state = 'applied' LIMIT 1`,
    };
    this.drop = {
      name: `${handler.schema}-drop-decisions`,
      text: `DELETE FROM ${table} WHERE gid = ANY ($1::uuid[]) AND abort IS NOT NULL`,
    };
  }

  async prepare(branches: readonly BranchWork[]): Promise<readonly Answer[]> {
    const { prepared, handler } = this.parts;
    const name = nameOfSet(branches);
    const wasPrepared = async (): Promise<boolean> =>
      (await Promise.all(branches.map((branch) => this.isPrepared(branch)))).includes(true);
    const isPremature = async (session: Session): Promise<boolean> =>
      handler.isFinal !== true && (await session.run(this.findUndoing, [])).length > 0;
    const objection = (session: Session): Promise<undefined> => this.aliases.claim(session, name);
    await this.aliases.store(name);
    const answers = await prepared.prepare({
      name: this.aliases.onServer(name),
      objection,
      handler,
      branches,
      wasPrepared,
      isPremature,
    });
    if (branches.length > 1) for (const branch of branches) this.remember(branch, name);
    return answers;
  }

  async isPrepared(branch: BranchKey): Promise<boolean> {
    return (await this.find(branch)) !== undefined;
  }

  /** Carries out a decision. Returns the size of the set, or undefined if the branch is not prepared. */
  async decide(branch: BranchKey, decision: Decision): Promise<number | undefined> {
    const known = this.names.get(idOf(branch));
    if (known !== undefined) return this.decideInSet(known, branch, decision);
    if (await this.endAlone(branch, decision)) return 1;
    const found = await this.find(branch);
    return found === undefined ? undefined : this.decideInSet(found, branch, decision);
  }

  /**
   * Undoes a branch that was aborted, and committed with the others of its set. False if there was no such decision.
   */
  async undoAborted(branch: BranchKey, code: string): Promise<boolean> {
    if (!(await this.isStored(branch, (abort) => abort !== null))) return false;
    await this.undoCommitted([{ ...branch, code }]);
    return true;
  }

  /** Whether a branch that cannot be compensated has voted yes in a set that was divided. */
  async wasDivided(branch: BranchKey): Promise<boolean> {
    return this.parts.handler.isFinal === true && (await this.isStored(branch, (abort) => abort === null));
  }

  private async isStored(branch: BranchKey, isRight: (abort: string | null) => boolean): Promise<boolean> {
    const stored = await this.parts.database.run(this.read, [[branch.gid]]);
    return stored.some((one) => one.branch === branch.branch && isRight(one.abort));
  }

  private async endAlone(branch: BranchKey, { abort }: Decision): Promise<boolean> {
    const { prepared } = this.parts;
    const name = nameOfSet([branch]);
    if (abort === undefined) return prepared.commit(name);
    // The rollback releases locks, so it runs first.
    if (!(await prepared.rollback(name))) return false;
    await this.undo([{ ...branch, code: abort }]);
    return true;
  }

  private decideInSet(name: string, branch: BranchKey, decision: Decision): Promise<number | undefined> {
    const set = this.open.get(name) ?? this.openSet(name);
    const ended = new Promise<number | undefined>((resolve, reject) => set.waiting.push({ resolve, reject }));
    // A set that is being divided carries out only the decisions that it had before.
    if (set.isEnding) return ended.then(() => this.decide(branch, decision));
    set.decisions.set(idOf(branch), decision);
    if (set.decisions.size === set.branches.length) void this.end(set);
    return ended;
  }

  private openSet(name: string): OpenSet {
    const branches = branchesOfSet(name) ?? [];
    const common = { decisions: new Map<string, Decision>(), waiting: [], isEnding: false };
    const set: OpenSet = {
      name: this.aliases.onServer(name),
      fullName: name,
      branches,
      ...common,
      cancelExchange: () => undefined,
    };
    this.open.set(name, set);
    this.planExchange(set);
    return set;
  }

  private planExchange(set: OpenSet): void {
    set.cancelExchange = this.parts.clock.after(exchangeAfterMs, () => void this.exchange(set));
  }

  /** Other instances of the service may have the missing decisions, or may have ended the set. */
  private async exchange(set: OpenSet): Promise<void> {
    const { database, prepared, handler } = this.parts;
    if (handler.isFinal === true) return this.end(set);
    try {
      await this.storeDecisions(set);
      for (const { gid, branch, abort } of await database.run(this.read, [
        set.branches.map((one) => one.gid),
      ]))
        set.decisions.set(idOf({ gid, branch }), { abort: abort ?? undefined });
      const exists = await prepared.exists(set.name);
      if (set.isEnding) return;
      const isComplete = set.branches.every((branch) => set.decisions.has(idOf(branch)));
      if (!exists) this.settle(set, undefined);
      else if (isComplete) await this.end(set);
      else this.planExchange(set);
    } catch (error) {
      this.reject(set, error);
    }
  }

  private async end(set: OpenSet): Promise<void> {
    if (set.isEnding) return;
    set.isEnding = true;
    try {
      await this.carryOut(set);
      this.settle(set, set.branches.length);
    } catch (error) {
      this.reject(set, error);
    }
  }

  /** The coordinator repeats all decisions that get no response. */
  private reject(set: OpenSet, error: unknown): void {
    this.close(set);
    for (const { reject } of set.waiting) reject(error);
  }

  private settle(set: OpenSet, size: number | undefined): void {
    this.close(set);
    for (const { resolve } of set.waiting) resolve(size);
  }

  private close(set: OpenSet): void {
    set.isEnding = true;
    set.cancelExchange();
    if (this.open.get(set.fullName) === set) this.open.delete(set.fullName);
    for (const branch of set.branches) this.names.delete(idOf(branch));
  }

  private async carryOut(set: OpenSet): Promise<void> {
    const { prepared, handler } = this.parts;
    const committed = set.branches.filter((branch) => this.isCommitted(set, branch));
    const aborted = set.branches.flatMap((branch) => {
      const code = set.decisions.get(idOf(branch))?.abort;
      return code === undefined ? [] : [{ ...branch, code }];
    });
    if (aborted.length === set.branches.length) await prepared.rollback(set.name);
    else if (handler.isFinal === true) await this.commitFinal(set, committed);
    else {
      if (aborted.length > 0) await this.storeDecisions(set);
      await prepared.commit(set.name);
      return aborted.length > 0 ? this.undoCommitted(aborted) : undefined;
    }
    if (aborted.length > 0) await this.undo(aborted);
  }

  private isCommitted({ decisions }: OpenSet, branch: BranchKey): boolean {
    const decision = decisions.get(idOf(branch));
    return decision !== undefined && decision.abort === undefined;
  }

  /** A set without a common decision is divided: each branch is confirmed when its own decision arrives. */
  private async commitFinal({ name, branches }: OpenSet, committed: readonly BranchKey[]): Promise<void> {
    const { prepared, handler, database, work } = this.parts;
    // Another instance may have divided the set.
    if (committed.length === branches.length && (await prepared.commit(name))) return;
    // The votes must outlive the prepared transaction.
    await this.storeBranches(branches, () => null);
    await prepared.rollback(name);
    if (committed.length > 0) await work.useUrgently(() => handler.confirm(database, committed));
  }

  private async storeDecisions({ branches, decisions }: OpenSet): Promise<void> {
    const decided = branches.filter((branch) => decisions.has(idOf(branch)));
    await this.storeBranches(decided, (branch) => decisions.get(idOf(branch))?.abort ?? null);
  }

  private async storeBranches(
    branches: readonly BranchKey[],
    abortOf: (branch: BranchKey) => string | null,
  ): Promise<void> {
    await this.parts.database.run(this.store, [
      branches.map(({ gid }) => gid),
      branches.map(({ branch }) => branch),
      branches.map(abortOf),
    ]);
  }

  /** Undoes what was committed. Otherwise it records that the work must never be done. */
  private async undo(aborted: readonly (BranchKey & { readonly code: string })[]): Promise<void> {
    const { database, handler, work } = this.parts;
    await work.useUrgently(() => handler.cancel(database, aborted));
  }

  /** Without its decision, the branch no longer makes a rejection premature. */
  private async undoCommitted(aborted: readonly (BranchKey & { readonly code: string })[]): Promise<void> {
    await this.undo(aborted);
    await this.parts.database.run(this.drop, [aborted.map(({ gid }) => gid)]);
  }

  /** Name of the prepared transaction with this branch. */
  private async find(branch: BranchKey): Promise<string | undefined> {
    return (await this.listed.ask()).get(idOf(branch));
  }

  private remember(branch: BranchKey, name: string): void {
    this.names.set(idOf(branch), name);
    if (this.names.size <= maxKnown) return;
    const [oldest] = this.names.keys();
    if (oldest !== undefined) this.names.delete(oldest);
  }
}

function namesByBranch(prepared: readonly { name: string }[]): Map<string, string> {
  return new Map(
    prepared.flatMap(({ name }) => (branchesOfSet(name) ?? []).map((branch) => [idOf(branch), name])),
  );
}

function idOf({ gid, branch }: BranchKey): string {
  return `${gid}/${branch}`;
}
