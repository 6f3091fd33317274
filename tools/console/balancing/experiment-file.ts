import { Document, visit } from 'yaml';
import type { Conditions, ObservedFault, Period, Ranking } from '#contract/console/balancing.js';
import { slowLimitMs } from '#contract/console/latencies.js';
import type { Topology } from '#contract/control/schemas.js';
import { servesRequests } from '#contract/faults/serves-requests.js';
import { median } from '#load/median.js';
import { ConsoleProblem } from '../http/console-problem.js';
import { nameVariants, writeAnswer, writeQuestion } from './experiment-texts.js';

/** The limit of an experiment file. */
const maxVariants = 12;
const secondsRange = { min: 5, max: 30 } as const;
/** A closed loop such as wrk's slows down with the shop. An open load at its full rate would overload the shop. */
const maxForeignRate = 200;

/**
 * Writes an experiment with a variant for each of the latest different periods.
 *
 * @param ranking has the winners, which the experiment expects to win again
 * @param canStayDown false where Docker or Kubernetes starts a killed process again at once
 */
export function toExperimentFile(
  all: readonly Period[],
  ranking: Ranking | undefined,
  { stage, processes }: Topology,
  canStayDown: boolean,
): string {
  const periods = choosePeriods(all, stage);
  const typicalSeconds = Math.ceil(median(periods.map(({ durationMs }) => durationMs)) / 1_000) + 1;
  const duration = `${Math.min(secondsRange.max, Math.max(secondsRange.min, typicalSeconds))}s`;
  const foreignRates = periods
    .filter(({ conditions }) => conditions.load === undefined)
    .map(({ requests, durationMs }) => Math.ceil((1_000 * requests) / durationMs));
  const foreignLoad = {
    scenario: 'hot-sku',
    rate: Math.min(maxForeignRate, Math.ceil(median(foreignRates))),
  } as const;
  const toVariant = ({ load = foreignLoad, strategy, balancing, faults }: Conditions): object => ({
    load: { ...load, strategy: balancing === undefined && canStayDown ? strategy : undefined },
    balance: balancing,
    timeline: faults.flatMap((fault) => toSteps(fault, canStayDown ? duration : undefined)),
  });
  const instances = processes.filter(
    ({ name, service }) => servesRequests(service) && !name.includes('-canary-'),
  );
  const services: Record<string, { replicas: number }> = {};
  for (const { service } of instances) (services[service] ??= { replicas: 0 }).replicas += 1;
  const faults = periods.flatMap(({ conditions }) => conditions.faults);
  const faulty = instances.filter(({ name }) => faults.some((fault) => fault.name === name));
  const during = `1s-${duration}`;
  const limit = ranking && ranking.slowLimitMs !== slowLimitMs ? `${ranking.slowLimitMs}ms` : undefined;
  const slowShare = { figure: 'slow-share', during, limit };
  const names = nameVariants(periods.map(({ conditions }) => conditions));
  const { answer, expectations } = writeAnswer(ranking, names, slowShare);
  return toYaml({
    question: writeQuestion(ranking),
    answer,
    about: [
      'Each variant repeats a period of the Load screen. Raise "rounds" in the file to see how much the figures vary.',
      ...(foreignRates.length > 0
        ? [`Reads of one product, ${foreignLoad.rate} a second, replace the load of your own tool.`]
        : []),
      ...(faults.some(({ verb }) => !verb) ? ['Failpoints and lags of replicas are left out.'] : []),
    ].join(' '),
    shop: { stage, values: { services } },
    load: { duration, 'warm-up': '2s' },
    variants: new Map([...names].map(([conditions, name]) => [name, toVariant(conditions)])),
    rounds: 1,
    figures: [
      slowShare,
      ...['mean', 'p90', 'p99', 'failure-rate'].map((figure) => ({ figure, during })),
      ...faulty.map(({ name }) => ({ figure: 'share', of: name, during })),
    ],
    expect: [...expectations, { invariants: 'hold' }],
  });
}

function choosePeriods(all: readonly Period[], stage: number): Period[] {
  // A few requests of visitors are no load to repeat.
  const measured = all.filter(
    ({ requests, isShort, conditions }) =>
      (conditions.load ? requests > 0 : !isShort) && conditions.stage === stage,
  );
  // Among periods with equal conditions, the latest complete period stays.
  const shortFirst = measured.toSorted((left, right) => Number(right.isShort) - Number(left.isShort));
  const byConditions = new Map(shortFirst.map((period) => [JSON.stringify(period.conditions), period]));
  const periods = measured
    .filter((period) => [...byConditions.values()].includes(period))
    .slice(-maxVariants);
  if (periods.length === 0) throw new ConsoleProblem('not-found', 'No period was measured at this stage');
  return periods;
}

function toSteps(
  { name, verb, byMs, share = 1, from, with: group }: ObservedFault,
  downFor?: string,
): object[] {
  if (verb === undefined) return [];
  const amounts = { by: byMs && `${byMs}ms`, share: share < 1 ? `${100 * share}%` : undefined, from };
  return [
    {
      at: '0s',
      for: verb === 'kill' ? downFor : undefined,
      [verb]: group ? [name, ...group] : name,
      ...amounts,
    },
  ];
}

/** Writes each mapping of plain values in one line, as the shipped files do. */
function toYaml(content: object): string {
  const document = new Document(content, { aliasDuplicateObjects: false });
  const lineKeys = ['at', 'figure', 'replicas', 'rate', 'duration', 'frontDoor'];
  visit(document, { Map: (_key, node) => void (node.flow = lineKeys.some((key) => node.has(key))) });
  return document.toString({ lineWidth: 120 });
}
