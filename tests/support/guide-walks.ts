/** The sections of the manual that guide.test.ts runs from their pages, with what the page promises. */

interface Step {
  readonly shows: RegExp;
  readonly exitCode?: number;
  /** Before the step, the test repeats this read-only command until its output matches, as the page tells the reader to. */
  readonly after?: readonly [line: string, shows: RegExp];
}

/** A section's commands, from its first, each with the output that it must show. */
export type Section = readonly [page: string, heading: string, ...steps: (RegExp | Step)[]];

export interface Walk {
  /** Starts the shop that the pages assume. */
  readonly start?: string;
  readonly sections: readonly Section[];
}

const readme = '../../README.md';
const up = 'npx tristate up --detach';
const holds = /invariants hold/;
const stopped = /is stopped/;
const runs = (stage: number): RegExp => new RegExp(`is running at stage ${stage} `);
const evolved = /evolved from stage 1 to stage 10/;
const measured = /p50 ms/;
const database = (shows: RegExp) => ['npx tristate database', shows] as const;
const noWrites = /No server accepts writes/;

export const guideWalks: Readonly<Record<string, Walk>> = {
  'orders under faults': {
    start: up,
    sections: [
      [readme, 'Crash the coordinator', /crash at coordinator\.decision\.after-log/, holds],
      ['faults.md', 'Inject a fault', /response lost[^]*apply #2[^]*invariants hold/],
      [
        'compare-strategies.md',
        'Change the strategy yourself',
        /^nginx +least-conn/,
        /^nginx +weighted/,
        /between services +ewma/,
        /outliers +are ejected/,
        /inventory-1 .*300/,
      ],
      [
        'faults.md',
        'Faults at a failpoint',
        /inventory\.prepare\.before-reply/,
        /inventory\.prepare\.before-reply +drop-reply .* in 10 %/,
        /crash at coordinator\.decision\.after-log/,
      ],
    ],
  },
  'faults of a process': {
    start: `${up} --network-faults`,
    sections: [
      [
        'faults.md',
        'Faults of a process',
        /inventory-2: slow by 200 ms/,
        /postgres-1: killed/,
        /order-1: separated/,
        /slow 200 ms/,
        /healed/,
      ],
    ],
  },
  'a cold standby': {
    start: up,
    sections: [
      [
        'faults.md',
        'Lose the primary, and switch back',
        /is now cold/,
        /postgres-1: killed/,
        { after: database(noWrites), shows: noWrites },
        /postgres-2 is the primary/,
        { after: database(/^postgres-1 +replica/m), shows: /postgres-1 is the primary/ },
        /is now hot/,
      ],
    ],
  },
  'a bad release': {
    start: up,
    sections: [
      ['judge-a-release.md', 'Judge a release', { exitCode: 1, shows: /Failed with the new account/ }],
      [
        'judge-a-release.md',
        'Roll back, and repair',
        /A rollback does not undo/,
        { exitCode: 1, shows: /✗ every CONFIRMED order has exactly one debit/ },
        /from nothing to debit/,
        holds,
      ],
    ],
  },
  load: {
    start: up,
    sections: [
      ['send-load.md', 'Send load', measured],
      ['send-load.md', 'Retries', measured],
      ['send-load.md', 'Scenarios', measured, measured],
    ],
  },
  'an added service': {
    sections: [
      ['launcher.md', 'Change the topology', runs(10), /^order-3 .*ready/m],
      ['add-a-service.md', 'Add a service', stopped, runs(10), /REJECTED .*parcel-too-large/],
      ['add-a-service.md', '7. Run it, and crash it', stopped, runs(10), /crash at shipping\./, holds],
    ],
  },
  'growth in the README': {
    sections: [
      [readme, 'Migrate from a monolith to microservices', /Nothing has run/, runs(1), evolved, stopped],
    ],
  },
  growth: { sections: [['stages.md', 'Migrate the shop through ten stages', runs(1), evolved]] },
  'growth into separate clusters': {
    start: `${up} --stage 1 --state ~/tristate-grow`,
    sections: [['stages.md', 'Evolve', /Stage 9 → 10/, /layout +separate/, /Deleted shop/]],
  },
};
