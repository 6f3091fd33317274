import { inspect, isDeepStrictEqual } from 'node:util';
import { v7 as uuidv7 } from 'uuid';
import { BranchReply_Result } from '#generated/tristate/participant/v1/participant.js';
import { noFailpoints } from '#service-kit/faults/failpoints.js';
import { Trace } from '#service-kit/trace/trace.js';
import type { Sql } from '#database/postgres/sql.js';
import { branchOf, type Branch } from '../branches/branch.js';
import type { BranchDatabase } from '../participant/branch-database.js';
import { findOwnError } from '../participant/branch-errors.js';
import type { BranchHandler } from '../participant/branch-handler.js';
import { wirePhase, type ParticipantPhase } from '../participant/branch-message.js';
import { Participant } from '../participant/participant.js';
import { allowsPrepared } from '../participant/prepared-transactions.js';
import { noMetrics } from '../runtime/observers.js';
import { toWire } from '../branches/formats.js';
import { inLockstep } from './lockstep.js';
import { expectedOf, sequences, type BranchState, type Step } from './sequences.js';

export interface Arranged<Payload> {
  /** Work that can be done at least once. */
  readonly payload: Payload;
  /** Reads the business data that the work changes. The result must not contain ids or times, since runs are compared. */
  readonly observe: () => Promise<unknown>;
}

export interface HandlerCheck<Payload> {
  readonly handler: BranchHandler<Payload>;
  /** Called before each sequence. It creates rows that no earlier sequence has touched. */
  readonly arrange: (sql: Sql) => Arranged<Payload> | Promise<Arranged<Payload>>;
}

/** A message for the first transaction, or for a second one with the same payload. */
type Message = ParticipantPhase | `other ${ParticipantPhase}`;
type Script = readonly (readonly Message[])[];

interface Result {
  readonly answers: readonly string[];
  readonly data: unknown;
}

/** The last two messages of each are sent at once, and must have the same effect as one after the other. */
const races: readonly (readonly Message[])[] = [
  ['apply', 'other apply'],
  ['try', 'other try'],
  ['apply', 'other apply', 'cancel', 'other cancel'],
  ['try', 'other try', 'cancel', 'other cancel'],
  ['try', 'other try', 'confirm', 'other confirm'],
];

/** As the coordinator does, the check repeats a message without a response. */
const maxAttempts = 3;

const twoPhases = new Set<ParticipantPhase>(['prepare', 'commit', 'abort']);

const oneByOne = (messages: readonly Message[]): Script => messages.map((message) => [message]);
const show = (value: unknown): string => inspect(value, { depth: 8, breakLength: Infinity });

/** @param database has the tables already, and no other user during the check */
export class SequenceCheck<Payload> {
  private lastError: unknown;

  constructor(
    private readonly check: HandlerCheck<Payload>,
    private readonly database: BranchDatabase,
  ) {}

  async run(): Promise<void> {
    const data = await this.readReferences();
    const canPrepare = await allowsPrepared(this.database);
    const possible = sequences.filter(
      (one) => canPrepare || !one.flat().some((phase) => twoPhases.has(phase)),
    );
    const ofLength = (length: number): Step[][] => possible.filter((one) => one.flat().length === length);
    for (const length of [1, 2, 3, 4]) {
      for (const sequence of ofLength(length)) {
        const right = expectedOf(sequence).map(({ answers, state }) => ({ answers, data: data[state] }));
        this.require(sequence, await this.play(sequence), right);
      }
      for (const race of races.filter((one) => one.length === length)) await this.checkRace(race);
      if (length === 3) await this.checkNeighbour(data);
    }
  }

  /** The data in each state of a branch, as the handler itself leaves it after the first message. */
  private async readReferences(): Promise<Record<BranchState, unknown>> {
    const [{ data: untouched }, again] = [await this.play([]), await this.play([])];
    if (!isDeepStrictEqual(untouched, again.data))
      throw new Error(
        `observe() must return the same after each arrange(), but returned ${show(untouched)} and ${show(again.data)}`,
      );
    const first = async (phase: ParticipantPhase): Promise<unknown> => {
      const result = await this.play([[phase]]);
      this.require([[phase]], result, [{ ...result, answers: ['done'] }]);
      return result.data;
    };
    const [done, tried] = [await first('apply'), await first('try')];
    if (isDeepStrictEqual(done, untouched))
      throw new Error(`observe() must see the work, but returns ${show(done)} before and after apply`);
    return {
      new: untouched,
      prepared: untouched,
      cancelled: untouched,
      tried,
      applied: done,
      confirmed: done,
    };
  }

  private async checkRace(race: readonly Message[]): Promise<void> {
    const [before, pair] = [oneByOne(race.slice(0, -2)), race.slice(-2)];
    const inOrder = await this.play([...before, ...oneByOne(pair)]);
    const { answers, data } = await this.play([...before, ...oneByOne(pair.toReversed())]);
    const reversed = { answers: [...answers.slice(0, -2), ...answers.slice(-2).reverse()], data };
    this.require([...before, pair], await this.play([...before, pair]), [inOrder, reversed]);
  }

  /** A cancel takes back only the work of its own transaction. */
  private async checkNeighbour(data: Record<BranchState, unknown>): Promise<void> {
    for (const [phase, state] of [
      ['apply', 'applied'],
      ['try', 'tried'],
    ] as const) {
      const script = oneByOne([phase, `other ${phase}`, 'cancel']);
      const result = await this.play(script);
      const [, other = ''] = result.answers;
      const isRefused = other !== 'done' && other !== 'silent';
      this.require(script, result, [
        { answers: ['done', isRefused ? other : 'done', 'done'], data: data[isRefused ? 'new' : state] },
      ]);
    }
  }

  private async play(script: Script): Promise<Result> {
    const { database, check } = this;
    const { payload, observe } = await check.arrange(database);
    const action = branchOf(check.handler.action, payload);
    const [own, other] = [uuidv7(), uuidv7()];
    const answers: string[] = [];
    this.lastError = undefined;
    for (const step of script) {
      const works = step.map((message) => (view: BranchDatabase) => {
        const phase = message.replace('other ', '') as ParticipantPhase;
        return this.send(view, { gid: phase === message ? own : other, action, phase });
      });
      answers.push(...(await inLockstep(database, works)));
    }
    const data = await observe();
    // A prepared transaction would keep its locks.
    if (script.flat().includes('prepare')) await this.send(database, { gid: own, action, phase: 'abort' });
    return { answers, data };
  }

  /** Each message reaches a new instance, so that only the database can remember the earlier ones. */
  private async send(
    view: BranchDatabase,
    message: { gid: string; action: Branch; phase: ParticipantPhase },
  ): Promise<string> {
    const warn = ({ err }: { err?: unknown }): void => void (this.lastError = err ?? this.lastError);
    const logger = { debug: warn, info: warn, warn, error: warn, fatal: warn };
    const parts = { metrics: noMetrics, logger, failpoints: noFailpoints, trace: new Trace('participant') };
    const participant = new Participant({ service: undefined, database: view, ...parts });
    participant.register(this.check.handler);
    const { gid, action, phase } = message;
    const request = {
      gid,
      branch: 0,
      phase: wirePhase[phase],
      action: toWire(action),
      code: 'aborted-by-test',
    };
    const sender = { term: 1, sender: 'check', correlationId: '', sentAtUs: 0 };
    for (let attempt = 1; attempt <= maxAttempts; attempt += 1) {
      const [reply] = await participant.handle({ ...request, ...sender, attempt });
      if (reply !== undefined) return reply.result === BranchReply_Result.DONE ? 'done' : reply.code;
    }
    return 'silent';
  }

  private require(script: Script, actual: Result, right: readonly Result[]): void {
    if (right.some((one) => isDeepStrictEqual(one, actual))) return;
    const describe = ({ answers, data }: Result): string =>
      `responses ${answers.join(', ')}; data ${show(data)}`;
    const lines = [
      `${this.check.handler.action.name} fails after: ${script.map((step) => step.join(' and at once ')).join(', ')}`,
      ...new Set(right.map((one) => `  expected  ${describe(one)}`)),
      `  actual    ${describe(actual)}`,
      ...(actual.answers.includes('silent')
        ? [`  error     ${findOwnError(this.lastError) ?? String(this.lastError)}`]
        : []),
    ];
    throw new Error(lines.join('\n'));
  }
}
