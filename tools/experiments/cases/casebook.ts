import type { CaseKind, CustomerCase } from '#contract/console/customer-case.js';
import type { ExpectationReport, ExperimentReport, TrialReport } from '#contract/console/experiment.js';
import { definitionOf, type Figure, type FigureName } from '../figures/catalogue.js';
import { keyOf } from '../figures/figure.js';
import type { Expectation, Experiment } from '../file/experiment.js';
import type { Scene } from '../trial/scene.js';
import { findDamage, findRequestBehind, type Example } from './find-example.js';
import { tellCase } from './tell-case.js';

/** The gravest kind comes first. */
const damageKinds: readonly CaseKind[] = [
  'double-charge',
  'lost-order',
  'damaged-order',
  'wrong-answer',
  'half-done-order',
  'broken-invariant',
  'stale-read',
];

const kindsOfFigures: Partial<Record<FigureName, CaseKind>> = {
  'double-charges': 'double-charge',
  'lost-orders': 'lost-order',
  'two-primaries': 'lost-order',
  'damaged-orders': 'damaged-order',
  'damaged-share': 'damaged-order',
  'half-done-orders': 'half-done-order',
  'stale-reads': 'stale-read',
};

/** The evidence that explains a check: a kind of damage, or a request that has made a figure worse. */
type Subject = CaseKind | Figure;

const nameOf = (subject: Subject): string => (typeof subject === 'string' ? subject : keyOf(subject));

function subjectsOf(expectation: Expectation): Subject[] {
  if (expectation.kind === 'invariants')
    return expectation.hold ? ['damaged-order', 'half-done-order', 'broken-invariant'] : [];
  return [kindsOfFigures[expectation.figure.figure] ?? expectation.figure];
}

/** The requests since the start of a user's command. */
function sinceCommand({ command, course }: TrialReport): Figure {
  return { figure: 'failed-requests', during: { fromMs: command?.fromMs ?? 0, toMs: course.durationMs } };
}

/** True if the figure is worse than its bound. A comparison of variants is decided only after the last trial. */
function mayBeTooBad(expectation: Expectation, { figures }: TrialReport): boolean {
  if (expectation.kind === 'invariants') return false;
  if (expectation.kind !== 'bounds') return true;
  const { figure, min = -Infinity, max = Infinity } = expectation;
  const value = figures[keyOf(figure)];
  return typeof value === 'number' && (definitionOf(figure).better === 'lower' ? value > max : value < min);
}

/**
 * Collects cases while the shop of each trial still runs, and chooses one when the verdict is known. It keeps at most one
 * case for each variant and subject, and nothing else of a trial.
 */
export class Casebook {
  private readonly cases: { readonly subject: string; readonly told: CustomerCase }[] = [];

  constructor(private readonly experiment: Pick<Experiment, 'expectations'>) {}

  async examine(variant: string, round: number, trial: TrialReport, scene: Scene): Promise<void> {
    const add = async (
      subject: string,
      find: () => Promise<Example | undefined> | Example | undefined,
    ): Promise<void> => {
      if (this.find(variant, subject) !== undefined) return;
      const example = await find();
      if (example !== undefined)
        this.cases.push({ subject, told: { ...(await tellCase(scene, example)), variant, round } });
    };
    for (const kind of damageKinds) await add(kind, () => findDamage(scene, kind));
    const figures = this.experiment.expectations
      .filter((one) => one.variants.includes(variant) && mayBeTooBad(one, trial))
      .flatMap(subjectsOf)
      .filter((subject) => typeof subject !== 'string');
    for (const figure of figures) await add(keyOf(figure), () => findRequestBehind(scene, figure));
    if (trial.command?.checks?.some(({ verdict }) => verdict === 'fails'))
      await add('command', () => findRequestBehind(scene, sinceCommand(trial)));
  }

  /** Returns the gravest case behind an unmet check. Without such a check, it returns the gravest damage. */
  choose({ expectations: checks }: Pick<ExperimentReport, 'expectations'>): CustomerCase | undefined {
    const failed = checks.filter(({ verdict }) => verdict === 'fails');
    const unmet =
      failed.length > 0
        ? failed
        : checks.filter(({ verdict, failedRounds }) => verdict === 'undecided' && failedRounds);
    const found =
      unmet.length > 0
        ? unmet.flatMap((check) =>
            this.subjectsBehind(check, checks.indexOf(check)).flatMap(
              (subject) => this.find(check.variant, subject) ?? [],
            ),
          )
        : this.cases.map(({ told }) => told).filter(({ kind }) => damageKinds.includes(kind));
    const rankOf = ({ kind }: CustomerCase): number =>
      damageKinds.includes(kind) ? damageKinds.indexOf(kind) : damageKinds.length;
    return found.sort((one, other) => rankOf(one) - rankOf(other))[0];
  }

  /** @param index the place of the check in the report, which has one check for each expectation and variant */
  private subjectsBehind({ code }: ExpectationReport, index: number): string[] {
    if (code !== undefined)
      return ['wrong-answer', ...(code === 'books' ? ['lost-order', 'damaged-order'] : ['command'])];
    const expectation = this.experiment.expectations.flatMap((one) => one.variants.map(() => one))[index];
    return expectation === undefined ? [] : subjectsOf(expectation).map(nameOf);
  }

  private find(variant: string, subject: string): CustomerCase | undefined {
    return this.cases.find((one) => one.subject === subject && one.told.variant === variant)?.told;
  }
}
