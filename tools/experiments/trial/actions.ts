import { readFileSync } from 'node:fs';
import { Failure } from '#client/failure.js';
import { LauncherClient } from '#client/launcher-client.js';
import { repairAll } from '#client/repair-all.js';
import { faultLimits } from '#contract/faults/fault.js';
import { formatOffset } from '#input/clock-offset.js';
import type { Target } from '#shop-access/disturbance.js';
import type { LabHost } from '#shop-access/lab-host.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { leavesOf } from '#launcher/plan/values/mapping.js';
import type { Action, ReleaseAction } from '../file/experiment.js';
import { formatTime } from '../figures/figure.js';
import type { ExperimentShop } from '../shop/experiment-shop.js';
import { findPrimaries } from '../shop/targets.js';
import type { Adjustments } from './adjustments.js';
import { beginEvolve } from './evolve-shop.js';
import { lockDatabase } from '../shop/own-database.js';
import { toReleaseRequest } from './release-version.js';

export interface ActionContext {
  readonly shop: ExperimentShop;
  readonly targets: readonly Target[];
  readonly adjustments: Adjustments;
}

/** An action that is in force. */
export interface Effect {
  /** @returns whether it has acted */
  end(): Promise<boolean>;
  /** `clock`, after its end: the offset that each process has reported. */
  offsetsMs?: Readonly<Record<string, number>>;
  /** The number of orders that a `repair` action has completed or undone. Set once `end` has resolved. */
  repairedOrders?: number;
  /** The number of times that a `fault` action has acted. Set once `end` has resolved. */
  hits?: number;
  /** The version of each instance that a `release` action has started. Set once `end` has resolved. */
  versions?: Readonly<Record<string, string>>;
}

/** A fault outlives its step by this time if nothing ends it, so that it is still listed when it is asked for. */
const ttlReserveMs = 1_000;

/** Resolves when the action is in force on all its targets. */
export async function beginAction(
  action: Action,
  { targets, forMs }: { readonly targets: readonly string[]; readonly forMs: number },
  { shop: { host, state }, adjustments }: ActionContext,
): Promise<Effect> {
  const ttlMs = Math.min(faultLimits.maxTtlMs, forMs + ttlReserveMs);
  const alwaysActs = (end: () => Promise<unknown>): Effect => ({ end: () => end().then(() => true) });
  switch (action.verb) {
    case 'settings':
    case 'balance':
      return alwaysActs(await adjustments.add(action));
    case 'fault':
      return addFault(host, action, ttlMs);
    case 'lock': {
      const primaries = await findPrimaries(host);
      if (state === undefined || primaries === undefined)
        throw new Failure('the shop had no primary at that time');
      return alwaysActs(await lockDatabase(state, primaries, action.context));
    }
    case 'evolve':
      return alwaysActs(await beginEvolve(launcherOf(state), action));
    case 'release':
      return release(state, action);
    case 'repair':
      return repairOrders(host);
    case 'lag': {
      const { database } = host.control;
      const lags = await Promise.all(targets.map((name) => database.addLag(name, action.byMs, ttlMs)));
      return alwaysActs(endOnce(host, () => Promise.all(lags.map(({ id }) => database.clearLag(id)))));
    }
    case 'partition': {
      const [name = '', ...others] = targets;
      const active = await host.disturb(name, { verb: action.verb, forMs: action.forMs, with: others });
      return { end: async () => (await active.end()).acted };
    }
    case 'clock':
      return shiftClocks(host, targets, action);
    default: {
      const { targets: _words, ...disturbance } = action;
      const active = await Promise.all(targets.map((name) => host.disturb(name, disturbance)));
      return {
        end: async () => (await Promise.all(active.map((one) => one.end()))).some(({ acted }) => acted),
      };
    }
  }
}

function launcherOf(state: ExperimentShop['state']): LauncherClient {
  const acts = state && findLiveRun(state)?.acts;
  if (state === undefined || acts === undefined) throw new Failure('the shop had no launcher at that time');
  return new LauncherClient(acts.port, readFileSync(state.adminTokenPath, 'utf8').trim());
}

function release(state: ExperimentShop['state'], action: ReleaseAction): Effect {
  const effect: Effect = {
    end: async () => {
      const { instances } = await launcherOf(state).release(toReleaseRequest(action));
      const isForAll = action.instances === 'all' || action.version === 'stable';
      effect.versions = Object.fromEntries(
        instances.flatMap(({ name, version, canaryPercent }) =>
          version !== undefined && (isForAll || canaryPercent !== undefined) ? [[name, version]] : [],
        ),
      );
      return true;
    },
  };
  return effect;
}

function repairOrders({ control }: LabHost): Effect {
  const effect: Effect = {
    end: async () => {
      const { repairs } = await repairAll(control);
      effect.repairedOrders = repairs.filter(
        ({ result }) => result === 'committed' || result === 'undone',
      ).length;
      return true;
    },
  };
  return effect;
}

async function shiftClocks(
  host: LabHost,
  targets: readonly string[],
  { verb, forMs, byMs }: Extract<Action, { verb: 'clock' }>,
): Promise<Effect> {
  const active = await Promise.all(targets.map((name) => host.disturb(name, { verb, forMs, byMs })));
  const offsetsMs: Record<string, number> = {};
  const end = async (): Promise<boolean> => {
    const ends = await Promise.all(active.map((one) => one.end()));
    for (const [index, name] of targets.entries()) {
      const offsetMs = ends[index]?.offsetMs;
      if (offsetMs !== undefined) offsetsMs[name] = offsetMs;
    }
    return ends.every(({ acted }) => acted);
  };
  return { end, offsetsMs };
}

/** The end runs when it is called, or else when the experiment is interrupted. */
function endOnce(host: LabHost, end: () => Promise<unknown>): () => Promise<void> {
  let isEnded = false;
  const run = async (): Promise<void> => {
    if (!isEnded) await end();
    isEnded = true;
  };
  host.defer(run);
  return run;
}

async function addFault(
  host: LabHost,
  { fault, share }: Extract<Action, { verb: 'fault' }>,
  ttlMs: number,
): Promise<Effect> {
  const { faults } = host.control;
  const { point, action, durationMs, process, nth, repeated } = fault;
  // `#3` is the third time only. Otherwise the shop's default applies: a crash acts once, all else each time.
  const times = nth > 1 && !repeated ? 1 : undefined;
  const percent = Math.round(share * 100);
  const { id } = await faults.add({ point, action, durationMs, process, nth, times, percent, ttlMs });
  const clear = endOnce(host, () => faults.clear(id));
  const effect: Effect = {
    end: async () => {
      await clear();
      const { faults: active, ended } = await faults.list();
      effect.hits = [...active, ...ended].find((one) => one.id === id)?.acted ?? 0;
      return effect.hits > 0;
    },
  };
  return effect;
}

/** `slow inventory-2 by 200ms` */
export function describeAction(action: Action, targets: readonly string[]): string {
  if (action.verb === 'release') {
    const scope =
      action.instances === 'all' ? 'all instances' : `a canary (${Math.round(action.share * 100)}%)`;
    return action.version === 'stable' ? 'release stable' : `release ${action.version} to ${scope}`;
  }
  const words: string[] = [action.verb];
  if ('targets' in action) words.push(targets.join(', '));
  if (action.verb === 'lock') words.push(`the database of ${action.context}`);
  if (action.verb === 'evolve') words.push(`to stage ${action.to} (${action.method})`);
  if (action.verb === 'fault') words.push(`${action.fault.point}=${action.fault.action}`);
  if ('change' in action)
    words.push([...leavesOf(action.change)].map(([name, value]) => `${name}=${String(value)}`).join(', '));
  if ('from' in action && action.from !== undefined) words.push(`from ${action.from.join(', ')}`);
  if ('byMs' in action)
    words.push(`by ${(action.verb === 'clock' ? formatOffset : formatTime)(action.byMs)}`);
  if ('share' in action && action.share < 1) words.push(`(${Math.round(action.share * 100)}%)`);
  return words.join(' ');
}
