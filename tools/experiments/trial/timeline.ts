import { Failure } from '#client/failure.js';
import type { Doubt, StepMark } from '#contract/console/experiment.js';
import type { LoadClock } from '#shop-access/load/beside-load.js';
import { formatOffset } from '#input/clock-offset.js';
import { formatTime } from '../figures/figure.js';
import type { Action, Step } from '../file/experiment.js';
import { canTake } from '../shop/check-offer.js';
import { resolveTarget } from '../shop/targets.js';
import { describeEvent } from './action-words.js';
import { beginAction, describeAction, type ActionContext, type Effect } from './actions.js';

/** A step of the experiment's timeline, such as a kill: its plan, and the record of what happened. */
export interface TakenStep {
  readonly step: Step;
  readonly mark: StepMark;
}

export interface TimelineResult {
  readonly steps: readonly TakenStep[];
  readonly marks: readonly StepMark[];
  readonly doubts: readonly Doubt[];
}

/** A step that takes effect later than this no longer meets the spans of the figures. */
const maxStepDelayMs = 1_500;
/** A clock jumps at the next full second, and a process that does not report its offset is given another one. */
const clockDelayMs = 2_000;
/**
 * Steps with these verbs never run concurrently. The launcher refuses a second release while one is in progress. A
 * repair that started before a rollback had finished could be executed by the version that is being rolled back.
 */
const serialVerbs: ReadonlySet<Action['verb']> = new Set(['release', 'repair'] as const);

/** Takes each step at its time, and resolves when all of them have ended. A step that fails becomes a doubt. */
export async function runTimeline(
  steps: readonly Step[],
  context: ActionContext,
  clock: LoadClock,
): Promise<TimelineResult> {
  const offer = { targets: context.targets, hasControlPlane: context.shop.host.can.has('control-plane') };
  const taken = steps.filter((step) => !step.isOptional || canTake(step, offer));
  let latestSerial: Promise<unknown> | undefined;
  const results = await Promise.all(
    taken
      .toSorted((one, other) => one.atMs - other.atMs)
      .map(async (step) => {
        const isSerial = serialVerbs.has(step.action.verb);
        const running = runStep(step, context, clock, isSerial ? latestSerial : undefined);
        if (isSerial) latestSerial = running;
        return { step, ...(await running) };
      }),
  );
  return {
    steps: results,
    marks: results.map(({ mark }) => mark).sort((one, other) => one.fromMs - other.fromMs),
    doubts: results.flatMap(({ doubt }) => doubt ?? []),
  };
}

async function runStep(
  step: Step,
  context: ActionContext,
  clock: LoadClock,
  predecessor: Promise<unknown> | undefined,
): Promise<{ mark: StepMark; doubt?: Doubt }> {
  const { action, atMs } = step;
  const { verb } = action;
  const words = 'targets' in action ? action.targets : [];
  let mark: StepMark = {
    verb,
    label: describeAction(action, words),
    zh: describeEvent(action).zh,
    targets: [],
    fromMs: atMs,
    toMs: atMs,
    acted: false,
  };
  const doubt = (code: Doubt['code'], text: string): Doubt => ({
    code,
    text: `"${mark.label}" at ${formatTime(atMs)} ${text}`,
  });
  await predecessor;
  if (!(await clock.until(atMs))) return { mark };
  try {
    const targets = await resolveAll(words, context);
    const resolved = await resolveFarEnds(action, context);
    mark = {
      ...mark,
      label: describeAction(resolved, targets),
      zh: describeEvent(resolved, targets).zh,
      targets,
    };
    const forMs = step.forMs ?? clock.durationMs - atMs;
    const requestedAtMs = Math.floor(clock.nowMs);
    const effect = await beginAction(resolved, { targets, forMs }, context);
    const fromMs = Math.round(clock.nowMs);
    const { acted, toMs } = await awaitEnd(effect, step, fromMs, clock);
    mark = withOffsets({ ...mark, requestedAtMs, fromMs, toMs, acted }, effect);
    const { repairedOrders, hits, versions } = effect;
    if (versions !== undefined) mark = { ...mark, targets: Object.keys(versions), versions };
    if (hits !== undefined) mark = { ...mark, hits };
    if (repairedOrders !== undefined) mark = { ...mark, repairedOrders, label: `repair (${repairedOrders})` };
    const why =
      verb === 'clock' ? 'a process did not report the offset' : 'no request of the load reached it';
    if (!acted) return { mark, doubt: doubt('never-acted', `never acted: ${why}`) };
    if ((verb === 'evolve' || verb === 'release') && toMs >= clock.durationMs)
      return { mark, doubt: doubt('step-late', 'ended after the load: give the load a longer duration') };
    const lateMs = fromMs - atMs;
    return lateMs > maxStepDelayMs + (verb === 'clock' ? clockDelayMs : 0)
      ? { mark, doubt: doubt('step-late', `began ${formatTime(lateMs)} late`) }
      : { mark };
  } catch (error) {
    return {
      mark,
      doubt: doubt(
        'never-acted',
        `did not succeed: ${error instanceof Error ? error.message : String(error)}`,
      ),
    };
  }
}

/** The report shows the offsets that the processes really had. */
function withOffsets(mark: StepMark, { offsetsMs }: Effect): StepMark {
  if (offsetsMs === undefined) return mark;
  const measured = mark.targets.map((name) =>
    offsetsMs[name] === undefined ? 'none' : formatOffset(offsetsMs[name]),
  );
  return { ...mark, label: `${mark.label} (measured: ${measured.join(', ')})`, offsetsMs };
}

async function resolveFarEnds(action: Action, context: ActionContext): Promise<Action> {
  if (!('from' in action) || action.from === undefined) return action;
  return { ...action, from: await resolveAll(action.from, context) };
}

async function resolveAll(words: readonly string[], { targets, shop }: ActionContext): Promise<string[]> {
  const names = await Promise.all(
    words.map(async (word) => {
      const found = await resolveTarget(word, targets, shop.host);
      if (found.length === 0) throw new Failure(`no process was the ${word} at that time`);
      return found;
    }),
  );
  return [...new Set(names.flat())];
}

async function awaitEnd(
  effect: Effect,
  { action: { verb }, forMs }: Step,
  fromMs: number,
  clock: LoadClock,
): Promise<{ acted: boolean; toMs: number }> {
  // These steps have no fixed duration. They end when the new processes are ready, or when the repair is done.
  const endsByItself = verb === 'restart' || verb === 'evolve' || serialVerbs.has(verb);
  const isInstant = forMs === undefined && (verb === 'kill' || endsByItself);
  if (!isInstant) await clock.until(forMs === undefined ? clock.durationMs : fromMs + forMs);
  const endingAtMs = clock.nowMs;
  const acted = await effect.end();
  const toMs = endsByItself ? clock.nowMs : isInstant ? fromMs : endingAtMs;
  return { acted, toMs: Math.round(Math.min(toMs, clock.durationMs)) };
}
