import type { ComponentChildren, JSX } from 'preact';
import type { BalancingUpdate, Period } from '#contract/console/balancing.js';
import { Command } from '../parts/command.js';
import { RecordedLoad } from '../shell/exported-parts.js';
import { Link } from '../shell/link.js';
import { shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { badShareOf, countHandled, findBest, findRivals } from '#contract/console/balancing-comparison.js';
import { LoadControls, StrategyControls } from './controls.js';
import { PeriodsTable } from './periods-table.js';
import { Picture } from './picture.js';
import {
  isLocked,
  liveView,
  pendingCalls,
  problem,
  savedFile,
  shownInstances,
  tour,
  useUpdates,
} from './store.js';
import { describeChange, percent, texts } from './texts.js';
import { isExported } from '../shell/exported.js';

export function Screen(): JSX.Element {
  const t = texts();
  useUpdates();
  const view = liveView.value;
  return (
    <div class="live-load">
      <header>
        <h1>{t.heading}</h1>
        {isExported ? <RecordedLoad /> : view && <LoadControls view={view} />}
      </header>
      {view === undefined ? (
        <p class="muted">{t.waiting}</p>
      ) : (
        <>
          <StrategyControls view={view} />
          <p class="advice">{advise(view)}</p>
          <Picture view={view} />
          <PeriodsTable view={view} />
          {!isExported && (
            <footer class="muted">
              <span>{listLimits(view).join(' ') || t.leaving}</span>
              <Link to="/labs/load">{t.scheduled}</Link>
            </footer>
          )}
        </>
      )}
    </div>
  );
}

/** Returns the next step for the operator, or the result of the comparison. */
function advise(view: BalancingUpdate): ComponentChildren {
  const t = texts();
  const { control, conditions, hasTraffic } = view;
  const { strategy, balancing, faults, load } = conditions;
  if (problem.value)
    return (
      <span role="alert">
        {describeProblem(problem.value.code)} {problem.value.detail}
      </span>
    );
  if (savedFile.value)
    return (
      <>
        {t.saved} <Command text={`npx tristate run ${savedFile.value} --html report.html`} />
      </>
    );
  if (control === 'restoring' || control === 'restore-failed') return t[control];
  const result = describeResult(view);
  const explanation = balancing && `${strategy}: ${t.strategies[balancing.frontDoor]}`;
  if (isExported) return view.periods.at(-1)?.isShort === false ? (result ?? explanation) : explanation;
  if (isLocked.value) return result ?? t.visitor;
  if (pendingCalls.value > 0 && tour.value.length === 0) return t.waiting;
  const restored = control === 'restored' ? `${t.restored} ` : '';
  // In a container, the console knows only the shop's internal address.
  const url = shop.value?.where === 'local' ? shop.value.url : '$SHOP_URL';
  if (!hasTraffic && !load)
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
  if (tour.value.length > 0) return explanation;
  const latest = view.periods.at(-1);
  if (faults.length === 0 && latest?.isShort === false && badShareOf(latest) > 0.25) return t.overloaded;
  if (hasTwoLoads(view)) return t.twoLoads;
  if (faults.some(({ verb }) => verb === 'fail') && !balancing.eject) return t.tryEjection;
  return restored + (result ?? (faults.length === 0 ? t.makeSlow : t.compare));
}

/** True if the instances steadily handle more than the console's reads. */
function hasTwoLoads({ conditions, samples, instances }: BalancingUpdate): boolean {
  const surplus = samples
    .slice(-4)
    .filter((sample) => countHandled([sample], instances) > 1.2 * sample.requests + 10);
  return conditions.load?.scenario === 'hot-sku' && surplus.length === 4;
}

function describeResult({ periods }: BalancingUpdate): string | undefined {
  const latest = periods.at(-1);
  const rivals = latest ? findRivals(latest, periods, shownInstances.value) : [];
  const best = findBest(rivals);
  if (best.length === 0) return undefined;
  const worstOf = (some: Period[]): string => percent(Math.max(...some.map(badShareOf)));
  const beaten = rivals.find((period) => !best.includes(period));
  const names = best.map(
    ({ number, conditions }) => `${describeChange(beaten?.conditions, conditions)} (#${number})`,
  );
  return texts().best(names.slice(-3).join(', '), worstOf(best), worstOf(rivals));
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
