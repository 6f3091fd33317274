import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { commitScenarios as simulatedScenarios } from '#simulator/commit/scenarios.js';

/**
 * The simulator's scenarios, plus `isolation`. That scenario runs only against a real shop, because it needs several
 * orders, and a simulation in the console has only one order.
 */
export const scenarioNames = [...simulatedScenarios, 'isolation'] as const;
export type ScenarioName = (typeof scenarioNames)[number];

/** One order under one set of faults. */
export interface Act {
  readonly protocol: CommitProtocolName;
  /** As on the command line; those with #1+ act until `faultTtlMs` is over. */
  readonly faults: readonly string[];
  readonly faultTtlMs: number;
}

/** A weakness of one protocol, and other protocols under the same fault. */
export interface Scenario {
  readonly name: ScenarioName;
  /** Delay after which another customer orders the same product. */
  readonly rivalAfterMs?: number;
  /** A customer without money orders the last piece. Another one orders it as soon as the fault acts. */
  readonly isLastPiece?: true;
  readonly acts: readonly Act[];
}

/** Keeps the standby from becoming active. It applies to all requests, since a takeover belongs to none. */
const noSuccessor = 'coordinator.takeover.before-log=error#1+';

export const commitScenarios: readonly Scenario[] = [
  {
    name: 'participants-block',
    // Late enough for 3PC to release its locks before the vote of the second order times out.
    rivalAfterMs: 1_200,
    acts: [
      {
        protocol: '2pc',
        faults: ['coordinator.decision.before-log=delay:6000'],
        faultTtlMs: 6_000,
      },
      {
        protocol: '3pc',
        faults: ['coordinator.do-commit.before-send=drop-request#1+'],
        faultTtlMs: 6_000,
      },
      {
        protocol: 'tcc',
        faults: ['coordinator.decision.before-log=delay:6000'],
        faultTtlMs: 6_000,
      },
    ],
  },
  {
    name: 'coordinator-single-point-of-failure',
    acts: [
      {
        protocol: '2pc',
        faults: ['coordinator.decision.after-log=pause:5000', noSuccessor],
        faultTtlMs: 6_000,
      },
      {
        protocol: '2pc',
        faults: ['coordinator.decision.after-log=crash'],
        faultTtlMs: 5_000,
      },
      {
        protocol: '3pc',
        faults: ['coordinator.do-commit.before-send=pause:5000', noSuccessor],
        faultTtlMs: 6_000,
      },
      {
        protocol: 'saga',
        faults: ['coordinator.apply.after-receive=pause:5000#3', noSuccessor],
        faultTtlMs: 6_000,
      },
    ],
  },
  {
    name: 'partial-commit-messages',
    rivalAfterMs: 1_200,
    acts: [
      {
        protocol: '2pc',
        faults: ['inventory.commit.after-receive=drop-request#1+'],
        faultTtlMs: 5_000,
      },
      {
        protocol: '3pc',
        faults: ['inventory.do-commit.after-receive=drop-request#1+'],
        faultTtlMs: 5_000,
      },
      {
        protocol: 'tcc',
        faults: ['inventory.confirm.after-receive=drop-request#1+'],
        faultTtlMs: 5_000,
      },
    ],
  },
  {
    name: 'over-cautious-abort',
    acts: [
      {
        protocol: '2pc',
        faults: ['inventory.prepare.before-reply=drop-reply#1+'],
        faultTtlMs: 4_500,
      },
      {
        protocol: 'saga',
        faults: ['inventory.apply.before-reply=drop-reply#1+'],
        faultTtlMs: 4_500,
      },
    ],
  },
  {
    name: 'isolation',
    isLastPiece: true,
    // The delays end before a waiting order's lock timeout of 2 s. 2PC is last, because it sells the piece.
    acts: [
      { protocol: 'saga', faults: ['coordinator.cancel.before-send=delay:1800'], faultTtlMs: 2_000 },
      { protocol: 'tcc', faults: ['coordinator.cancel.before-send=delay:1800'], faultTtlMs: 2_000 },
      { protocol: '2pc', faults: ['coordinator.abort.before-send=delay:1800'], faultTtlMs: 2_000 },
    ],
  },
];
