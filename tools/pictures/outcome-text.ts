import type {
  Doubt,
  ExpectationReport,
  ExperimentReport,
  FigureReport,
} from '#contract/console/experiment.js';
import { formatMedian } from './figure-text.js';

export type JudgedReport = Omit<ExperimentReport, 'answer' | 'fileAnswer'>;

/** The wording of `describeOutcome` in one language. `variant` is undefined in a report with a single variant. */
export interface OutcomeWords {
  readonly figure: (figure: FigureReport) => string;
  readonly value: (value: string, variant: string | undefined) => string;
  readonly list: (items: readonly string[]) => string;
  readonly failed: (check: ExpectationReport, variant: string | undefined, more: number) => string;
  readonly open: (check: ExpectationReport, variant: string | undefined) => string;
  readonly doubted: (doubt: Doubt, variant: string | undefined) => string;
  readonly won: (variant: string, figure: string, own: string, others: string) => string;
  readonly noWinner: (figure: string, values: string, rounds: number) => string;
  readonly measured: (values: string, hasExpectations: boolean) => string;
  readonly damage: (variant: string | undefined, lostOrders: number) => string;
  readonly fullStop: string;
}

const inVariant = (variant: string | undefined): string => (variant === undefined ? '' : ` in “${variant}”`);

const english: OutcomeWords = {
  figure: ({ key }) => key,
  value: (value, variant) => value + inVariant(variant),
  list: (items) => new Intl.ListFormat('en').format(items),
  failed: ({ text, observed }, variant, more) =>
    `Failed${inVariant(variant)}: expected that ${text}, but found ${observed}` +
    (more === 0 ? '' : `; ${more} more ${more === 1 ? 'check' : 'checks'} failed`),
  open: ({ text, observed }, variant) => `Undecided whether ${text}${inVariant(variant)}: ${observed}`,
  doubted: ({ code, text }, variant) =>
    code === 'starved'
      ? 'Undecided: other programs kept this machine too busy'
      : `Undecided${inVariant(variant)}: ${text.replace(/\.( .*)?$/s, '').replace(/^[A-Z](?=[a-z])/, (first) => first.toLowerCase())}`,
  won: (variant, figure, own, others) => `“${variant}” won on ${figure}, with ${own} against ${others}`,
  noWinner: (figure, values, rounds) =>
    `${rounds === 1 ? 'One round names no winner' : 'No variant won'}: ${figure} was ${values}`,
  measured: (values, hasExpectations) =>
    `${hasExpectations ? 'All expectations hold' : 'The experiment measured'}: ${values}`,
  damage: (variant, lostOrders) =>
    `, but${inVariant(variant)} ` +
    (lostOrders === 0
      ? 'an invariant is broken'
      : `${lostOrders} confirmed ${lostOrders === 1 ? 'order was' : 'orders were'} lost`),
  fullStop: '.',
};

/** The sentence about a single variant lists this many figures. */
const maxListedFigures = 3;

/** Returns one sentence that says which expectation failed, why the run is undecided, or which variant won. */
export function describeOutcome(report: JudgedReport, words = english): string {
  const { verdict, expectations, variants } = report;
  const named = (variant: string): string | undefined => (variants.length > 1 ? variant : undefined);
  const [check, ...more] = expectations.filter((one) => one.verdict === verdict);
  if (verdict === 'fails' && check !== undefined)
    return words.failed(check, named(check.variant), more.length) + words.fullStop;
  const doubts = variants.flatMap(({ name, trials }) =>
    trials.flatMap((trial) => trial.doubts.map((doubt) => ({ doubt, name }))),
  );
  // A step that did not act is a more specific reason than a busy machine.
  const reason = doubts.find(({ doubt }) => doubt.code === 'never-acted') ?? doubts[0];
  let sentence = describeFigures(report, words);
  if (verdict === 'undecided' && reason !== undefined)
    sentence = words.doubted(reason.doubt, named(reason.name));
  else if (verdict === 'undecided' && check !== undefined) sentence = words.open(check, named(check.variant));
  // The variant with the best figures may have lost orders, and the sentence must not hide that loss.
  const damages = variants.flatMap(({ name, trials }) => {
    const lostOrders = trials.reduce((sum, { figures }) => sum + (figures['lost-orders'] ?? 0), 0);
    const isDamaged = lostOrders > 0 || trials.some(({ invariants }) => invariants?.ok === false);
    return isDamaged ? { name, lostOrders } : [];
  });
  const damage = damages.find(({ name }) => name === decisiveFigure(report)?.winner) ?? damages[0];
  return sentence + (damage ? words.damage(named(damage.name), damage.lostOrders) : '') + words.fullStop;
}

/** Returns the first figure with a winner, or else the first figure in which the variants differ. */
function decisiveFigure({ figures }: JudgedReport): FigureReport | undefined {
  const differs = ({ spreads }: FigureReport): boolean => new Set(spreads.map((one) => one?.median)).size > 1;
  return figures.find(({ winner }) => winner !== null) ?? figures.find(differs) ?? figures[0];
}

function describeFigures(report: JudgedReport, words: OutcomeWords): string {
  const { figures, variants, expectations, rounds } = report;
  const valueOf = ({ spreads, unit }: FigureReport, index: number): string =>
    formatMedian(spreads[index] ?? null, unit);
  const figure = decisiveFigure(report);
  if (variants.length === 1 || figure === undefined) {
    const values = figures.slice(0, maxListedFigures).map((one) => `${words.figure(one)} ${valueOf(one, 0)}`);
    return words.measured(words.list(values), expectations.length > 0);
  }
  const winner = variants.findIndex(({ name }) => name === figure.winner);
  const others = words.list(
    variants.flatMap(({ name }, index) =>
      index === winner ? [] : words.value(valueOf(figure, index), name),
    ),
  );
  return figure.winner === null
    ? words.noWinner(words.figure(figure), others, rounds)
    : words.won(figure.winner, words.figure(figure), valueOf(figure, winner), others);
}
