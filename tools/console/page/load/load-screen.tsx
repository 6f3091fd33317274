import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { BalancingUpdate, TourProgress } from '#contract/console/balancing.js';
import { sumOf } from '#contract/console/latencies.js';
import { Command } from '../parts/command.js';
import { lazy } from '../parts/lazy.js';
import { RecordingButton } from '../parts/recording.js';
import { language } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { countHandled } from '#contract/console/balancing-comparison.js';
import { LoadControls, StrategyControls } from './controls.js';
import { PeriodsTable } from './periods-table.js';
import { Picture } from './picture.js';
import { RankingChart } from './ranking-chart.js';
import {
  isLocked,
  isNginxDown,
  isReplayed,
  liveView,
  pendingCalls,
  pendingLoad,
  problem,
  savedFile,
  shownInstances,
  useUpdates,
  type ViewProps,
} from './store.js';
import { texts } from './texts.js';

const RecordedLoad = lazy(async () => (await import('../exported/recorded-load.js')).RecordedLoad);
/** Below this rate, a round of the ranking takes 20 s or more. */
const minRequestsPerSecond = 3;

export function Screen(): JSX.Element {
  const t = texts();
  useUpdates();
  const view = liveView.value;
  const [showsChanges, setShowsChanges] = useState(false);
  const ranking =
    (view?.ranking?.settings.length ?? 0) > (view?.tour?.step ? 0 : 1) ? view?.ranking : undefined;
  return (
    <div class="live-load">
      <header>
        <h1>{t.heading}</h1>
        <div class="load-actions">
          {isReplayed.value ? <RecordedLoad /> : view && <Actions view={view} />}
        </div>
      </header>
      {view === undefined ? (
        <p class="muted">{t.waiting}</p>
      ) : (
        <>
          <StrategyControls view={view} />
          <Picture view={view} />
          <div class="advice" data-verdict={view.tour ? undefined : view.ranking?.verdict}>
            <p>{advise(view)}</p>
            {ranking && (
              <button
                type="button"
                aria-pressed={showsChanges}
                onClick={() => setShowsChanges(!showsChanges)}
              >
                {t.allChanges}
              </button>
            )}
          </div>
          {ranking && !showsChanges ? (
            <RankingChart ranking={ranking} tour={view.tour} />
          ) : (
            <PeriodsTable view={view} />
          )}
          {!isReplayed.value && (
            <footer class="muted">
              <span>{listLimits(view).join(' ') || (!isLocked.value && t.leaving)}</span>
              <Link to="/labs/load">{t.scheduled}</Link>
            </footer>
          )}
        </>
      )}
    </div>
  );
}

/** A visitor cannot compare strategies, and before stage 10 an operator can only send load. */
function Actions({ view }: ViewProps): JSX.Element {
  return (
    <>
      {(isLocked.value || view.conditions.balancing === undefined) && <RecordingButton isFirst />}
      {!isLocked.value && <LoadControls view={view} />}
    </>
  );
}

/** Returns the next step for the operator, or the result of the comparison. */
function advise(view: BalancingUpdate): ComponentChildren {
  const t = texts();
  const { control, conditions, hasTraffic, ranking, tour } = view;
  const { strategy, balancing, faults, load } = conditions;
  if (problem.value)
    return (
      <span role="alert">
        {describeProblem(problem.value.code)} {problem.value.detail}
      </span>
    );
  if (control === 'restoring' || control === 'restore-failed') return t[control];
  if (isNginxDown.value) return t.nginxDown;
  const restored = control === 'restored' ? `${t.restored} ` : '';
  if (savedFile.value)
    return (
      <>
        {restored}
        {t.saved} <Command text={`npx tristate run ${savedFile.value} --html report.html`} />
      </>
    );
  if (tour) return describeTour(tour);
  if (view.tourEnd) return <span role="alert">{t.tourEnded + t.tourEnds[view.tourEnd]}</span>;
  const result = ranking?.sentence?.[language.value];
  if (isReplayed.value) return result ?? t.waiting;
  if (isLocked.value) return result ?? t.visitor;
  if (pendingLoad.value?.scenario === 'order' && load?.scenario !== 'order') return t.openingAccounts;
  if (pendingCalls.value > 0) return t.waiting;
  // In a container, the console knows only the shop's internal address.
  const url = shop.value?.where === 'local' ? shop.value.url : '$SHOP_URL';
  if (!hasTraffic && !load && ranking?.verdict !== 'winner')
    return (
      <>
        {restored}
        {t.idle} <Command text={`wrk -c8 -d2m ${url}/api/products/MUG-BLU-1`} />
      </>
    );
  if (balancing === undefined) return strategy === undefined ? t.noNginx : t.noControlPlane;
  if (shownInstances.value.length < 2)
    return (
      <>
        {t.single} <code>/api/products/MUG-BLU-1</code>
      </>
    );
  if (hasTraffic && !load && isTooLight(view)) return t.tooLight;
  if (hasTwoLoads(view)) return t.twoLoads;
  if (ranking?.verdict === 'overloaded' || ranking?.verdict === 'winner') return restored + result;
  if (!load && faults.some(({ verb }) => verb === 'kill')) return t.unseenLosses;
  if (faults.some(({ verb }) => verb === 'fail') && !balancing.eject) return t.tryEjection;
  return restored + (faults.length === 0 ? `${result ?? ''} ${t.makeSlow}` : (result ?? t.compare));
}

function describeTour({ phase, step, strategy }: TourProgress): JSX.Element {
  const t = texts();
  const explanations: Record<string, string> = t.strategies;
  return (
    <>
      <progress max={7} value={phase === 'repeat' ? 6.5 : step} aria-label={t.tryAll} />{' '}
      {phase === 'measure' ? t.step(step) : t[phase]} {strategy}
      {phase === 'measure' && <span class="muted"> {explanations[strategy ?? '']}</span>}
    </>
  );
}

function isTooLight({ samples }: BalancingUpdate): boolean {
  const recent = samples.slice(-10);
  const seconds = sumOf(recent.map(({ durationMs }) => durationMs)) / 1_000;
  return sumOf(recent.map(({ requests }) => requests)) < minRequestsPerSecond * seconds;
}

/** True if the instances steadily handle more than the console's reads. */
function hasTwoLoads({ conditions, samples, instances }: BalancingUpdate): boolean {
  const surplus = samples
    .slice(-4)
    .filter((sample) => countHandled([sample], instances) > 1.2 * sample.requests + 10);
  return conditions.load?.scenario === 'hot-sku' && surplus.length === 4;
}

/** Lists the reasons why a control is missing or has no effect, and the limits of the figures. */
function listLimits({ conditions, hasTraffic }: BalancingUpdate): string[] {
  const t = texts();
  const { load, strategy, balancing, faults } = conditions;
  return [
    hasTraffic && !load && t.foreign,
    !balancing && !hasTraffic && (strategy === undefined ? t.noNginx : t.noControlPlane),
    balancing && balancing.grpc !== 'round-robin' && load?.scenario === 'hot-sku' && t.grpcNeedsOrders,
    strategy === 'round-robin' && Object.keys(balancing?.weights ?? {}).length > 0 && t.weightsIgnored,
    shop.value?.where !== 'local' && faults.some(({ verb }) => verb === 'kill') && t.restarts,
  ].filter((text) => typeof text === 'string');
}
