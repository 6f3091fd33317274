/**
 * The dimensions of the combination test, the constraints between their values, and the tuples that the runs must
 * cover.
 */
import { protocolNames, synchronousModes } from '#contract/choices.js';

export const dimensions = {
  stage: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
  layout: ['shared', 'separate'],
  synchronous: synchronousModes,
  servers: ['own', 'external'],
  /**
   * The service that the user has added to the shop. `shipping` has its own database, and takes part in the transaction
   * of each order. `notes` has a table in the database that holds the products at the run's first stage. `early-notes`
   * has that table in the database `inventory` from the start, although the shop uses `inventory` only at stage 10.
   */
  service: ['none', 'shipping', 'notes', 'early-notes'],
  protocol: ['local', 'best-effort', ...protocolNames],
  fault: ['none', 'kill-service', 'kill-coordinator', 'kill-primary', 'replicas-then-primary'],
  /** How the step of `evolve` that leads to the stage is interrupted. `no-evolve` means that `up` starts the stage. */
  interruption: ['no-evolve', 'none', 'error', 'kill-launcher', 'kill-primary', 'Ctrl-C', 'down'],
} as const;

/**
 * Further dimensions, which describe an `evolve` command. The runs must cover all pairs of values from `dimensions`,
 * but cover these dimensions only where `requirements` names them.
 */
const evolveDetails = {
  change: ['nothing', 'layout', 'synchronous'],
  steps: ['one', 'several'],
  /**
   * How an interrupted `evolve` is resumed. `same` repeats the whole command. `bare` runs only `evolve --to N`, without
   * the `--set` and `--values` options of the interrupted command.
   */
  resume: ['same', 'bare'],
} as const;

const allDimensions = { ...dimensions, ...evolveDetails };
export type Dimension = keyof typeof allDimensions;
/** One value of each dimension. */
export type Combination = { readonly [Name in Dimension]: (typeof allDimensions)[Name][number] };

/**
 * Returns the first stage that uses the same databases as `stage`. Stages 1 to 7 share their databases, and so do 8 and
 * 9.
 */
export const dataOf = (stage: number): number => (stage < 8 ? 1 : stage < 10 ? 8 : 10);

export function protocolsOf(stage: number): readonly Combination['protocol'][] {
  return stage < 8 ? ['local'] : stage < 10 ? ['best-effort'] : protocolNames;
}

/** The databases of a stage with its default values. */
export function databasesOf(stage: number): string[] {
  if (stage < 8) return ['shop'];
  return stage < 10
    ? ['shop_account', 'shop_inventory', 'shop_order_1', 'shop_order_2']
    : ['account', 'inventory', 'orders', 'coordinator'];
}

export const hasNotes = ({ service }: Pick<Combination, 'service'>): boolean => service.endsWith('notes');
const hasReplicas = ({ stage, servers }: Combination): boolean => stage >= 5 && servers === 'own';

/**
 * A combination is valid if all these constraints hold. refusals.test.ts and play-plan.ts test how the product responds
 * to invalid combinations.
 */
const constraints: Record<string, (one: Combination) => boolean> = {
  'a single database has a single cluster': (one) => one.layout === 'shared' || one.stage >= 8,
  'a synchronous mode needs replicas': (one) => one.synchronous === 'none' || hasReplicas(one),
  'a participant needs the coordinator': (one) => one.service !== 'shipping' || one.stage === 10,
  'an added service needs nginx': (one) => !hasNotes(one) || one.stage >= 4,
  'the stage decides the protocols': (one) => protocolsOf(one.stage).includes(one.protocol),
  'only stage 10 has a coordinator': (one) => one.fault !== 'kill-coordinator' || one.stage === 10,
  'only replicas that exist can fail': (one) => one.fault !== 'replicas-then-primary' || hasReplicas(one),
  'no step leads to stage 1': (one) => one.interruption === 'no-evolve' || one.stage > 1,
  'external servers cannot evolve': (one) => one.interruption === 'no-evolve' || one.servers === 'own',
  'the database of an added service keeps its cluster': (one) => one.change !== 'layout' || !hasNotes(one),
  'after `down`, the advice is to repeat the command': (one) =>
    one.interruption !== 'down' || one.resume === 'same',
  // The shop accepts the next two combinations, but the docs say that they break the invariants, so the test omits them.
  'without a protocol, a fault loses money': (one) => one.protocol !== 'none' || one.fault === 'none',
  'separate asynchronous clusters lose parts of orders': (one) =>
    one.fault !== 'replicas-then-primary' || one.layout === 'shared' || one.synchronous !== 'none',
};

export function isValid(combination: Combination): boolean {
  return Object.values(constraints).every((holds) => holds(combination));
}

/**
 * Requires the runs to cover all tuples of values of the dimensions that `of` lists. A tuple is required only if it
 * occurs in a valid combination for which `where` is true.
 */
interface Requirement {
  readonly of: readonly Dimension[];
  readonly where?: (one: Combination) => boolean;
}

const names = Object.keys(dimensions) as Dimension[];
const isInterrupted = ({ interruption }: Combination): boolean =>
  !['no-evolve', 'none'].includes(interruption);

const requirements: readonly Requirement[] = [
  ...names.flatMap((name, index) => names.slice(index + 1).map((other) => ({ of: [name, other] }))),
  { of: ['stage', 'layout', 'synchronous'] },
  // Under `flush`, each protocol in each layout must survive a failover that loses all unreplicated writes.
  {
    of: ['protocol', 'layout'],
    where: (one) => one.synchronous === 'flush' && one.fault === 'replicas-then-primary',
  },
  // Each added service must survive the rollback of each step that moves data.
  { of: ['stage', 'service'], where: (one) => one.interruption === 'error' && [8, 10].includes(one.stage) },
  { of: ['interruption', 'resume'], where: isInterrupted },
  // An `evolve` that is interrupted after some of its steps must still apply the values that the user gave it.
  {
    of: ['interruption', 'change'],
    where: (one) =>
      isInterrupted(one) &&
      one.change !== 'nothing' &&
      one.steps === 'several' &&
      (one.resume === 'bare' || one.interruption === 'down'),
  },
  {
    of: ['layout'],
    where: (one) =>
      one.stage === 10 &&
      one.change === 'layout' &&
      one.steps === 'several' &&
      one.interruption === 'kill-launcher',
  },
];

/** Caches `tuplesOf`, because the generator asks for the same combinations many thousand times. */
const knownTuples = new Map<string, string[]>();

/**
 * Returns one tuple for each entry of `requirements` that applies to the combination. A tuple has the entry's index and
 * the combination's values in the entry's dimensions, such as `0: stage=8 layout=shared`.
 */
export function tuplesOf(combination: Combination): string[] {
  const key = Object.values(combination).join();
  const tuples =
    knownTuples.get(key) ??
    requirements.flatMap(({ of, where }, index) =>
      where?.(combination) === false
        ? []
        : `${index}: ${of.map((name) => `${name}=${combination[name]}`).join(' ')}`,
    );
  knownTuples.set(key, tuples);
  return tuples;
}

/** The Cartesian product of the given values. */
export function combinationsOf(values: { [Name in Dimension]: readonly Combination[Name][] }): Combination[] {
  let product: object[] = [{}];
  for (const [name, choices] of Object.entries(values))
    product = product.flatMap((one) => choices.map((choice) => ({ ...one, [name]: choice })));
  return product as Combination[];
}

export function validCombinations(): Combination[] {
  // The Cartesian product stays small if it is computed for each stage, with only the protocols of that stage.
  return dimensions.stage.flatMap((stage) =>
    combinationsOf({ ...allDimensions, stage: [stage], protocol: protocolsOf(stage) }).filter(isValid),
  );
}
