/** The features whose combinations are tested, which combinations can occur, and which of them the runs must cover. */
import { protocolNames, synchronousModes } from '#contract/choices.js';

export const dimensions = {
  stage: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
  layout: ['shared', 'separate'],
  synchronous: synchronousModes,
  servers: ['own', 'external'],
  /**
   * The added service. `shipping` has its own database and a branch in each order. `notes` keeps a table beside the
   * products of the stage at which the run starts. `early-notes` keeps it in the database that stage 10 uses for products.
   */
  service: ['none', 'shipping', 'notes', 'early-notes'],
  protocol: ['local', 'best-effort', ...protocolNames],
  fault: ['none', 'kill-service', 'kill-coordinator', 'kill-primary', 'replicas-then-primary'],
  /** What happens to the step of `evolve` that leads to the stage. With `no-evolve`, `up` opens the stage. */
  interruption: ['no-evolve', 'none', 'error', 'kill-launcher', 'kill-primary', 'Ctrl-C', 'down'],
} as const;

/** Further properties of a run of `evolve`. Only `requirements` says which of their combinations are covered. */
const evolveDetails = {
  change: ['nothing', 'layout', 'synchronous'],
  steps: ['one', 'several'],
  /** `bare` is `evolve --to N` without the values of the interrupted command. */
  resume: ['same', 'bare'],
} as const;

const allDimensions = { ...dimensions, ...evolveDetails };
export type Dimension = keyof typeof allDimensions;
/** One value of each dimension. */
export type Combination = { readonly [Name in Dimension]: (typeof allDimensions)[Name][number] };

/** Stages 1 to 7, stages 8 and 9, and stage 10 each have their own databases. Returns the first stage that has them. */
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

/** What must hold for a combination. refusals.test.ts and the runner check how the product responds to the others. */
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
  // The shop accepts these two, and the docs say that they break the invariants.
  'without a protocol, a fault loses money': (one) => one.protocol !== 'none' || one.fault === 'none',
  'separate asynchronous clusters lose parts of orders': (one) =>
    one.fault !== 'replicas-then-primary' || one.layout === 'shared' || one.synchronous !== 'none',
};

export function isValid(combination: Combination): boolean {
  return Object.values(constraints).every((holds) => holds(combination));
}

/** The runs must cover all values of the dimensions `of` that occur together in a valid combination with `where`. */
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
  // Each way to commit an order, in each layout, must survive the loss of all writes that no replica has.
  {
    of: ['protocol', 'layout'],
    where: (one) => one.synchronous === 'flush' && one.fault === 'replicas-then-primary',
  },
  // Each added service meets the undo of each step that moves data.
  { of: ['stage', 'service'], where: (one) => one.interruption === 'error' && [8, 10].includes(one.stage) },
  { of: ['interruption', 'resume'], where: isInterrupted },
  // A run that has completed some of its steps must remember the values that it was given.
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

/** The generator asks for the same combinations many thousand times. */
const knownTuples = new Map<string, string[]>();

/** The required tuples that a combination covers, such as `0: stage=8 layout=shared`. The number is the requirement's. */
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
  // One stage at a time, with only its protocols, keeps the product small.
  return dimensions.stage.flatMap((stage) =>
    combinationsOf({ ...allDimensions, stage: [stage], protocol: protocolsOf(stage) }).filter(isValid),
  );
}
