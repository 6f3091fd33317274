import { Failure } from '#client/failure.js';
import type { Refusal } from '#contract/evolve.js';
import type { ReleaseReply, ReleaseRequest } from '#contract/release.js';
import { isBuiltIn } from '#contract/service-names.js';
import type { PlannedStage } from '../plan/plan.js';
import { readRelease } from '../servers/service-role.js';
import type { ShopParts } from '../servers/shop-parts.js';
import { shopValues } from '../servers/shop-values.js';
import type { Values } from '../plan/topology.js';
import { servicesWithCanary } from '../plan/values/canaries.js';
import { leavesOf, mergeValues, overlay, type Mapping } from '../plan/values/mapping.js';
import type { OwnValues } from '../plan/values/own-values.js';
import { noticesWithoutEffect } from '../plan/values/without-effect.js';
import { renewCanaries } from './renew-canaries.js';
import { planRelease, rollOut } from './roll-out.js';

/**
 * The state that releases share with `evolve`. Both replace processes, so a release and `evolve` must not run at the
 * same time.
 */
interface SharedWithEvolve {
  isBusy: boolean;
  /** The user's values, which apply again when the shop changes its stage. */
  own: OwnValues;
}

/** Matches the paths of the chart values that a release can change in a running shop. */
const releasedValue = /^services\.[^.]+\.(program|image|canary(\..+)?)$/;

/** Starts, promotes and rolls back versions of services in a running shop. */
export class Releaser {
  /**
   * Maps a service to the program that it ran before its program was last replaced, for example by promoting a canary.
   * A rollback returns to that program. Null stands for the service's built-in program.
   */
  private readonly formerPrograms = new Map<string, string | null>();

  /** @param onChange called when the processes of the shop have changed */
  constructor(
    private readonly shop: ShopParts,
    private readonly evolver: SharedWithEvolve,
    private readonly onChange: () => void,
  ) {}

  /**
   * Resolves when all instances run as requested. If the rollout fails, it resolves with a refusal once the former
   * version runs again.
   */
  async perform(request: ReleaseRequest): Promise<ReleaseReply | Refusal> {
    const { evolver } = this;
    if (evolver.isBusy)
      return { refused: 'Another release or `evolve` is changing this shop. Wait for its end.' };
    evolver.isBusy = true;
    try {
      return await this.release(request);
    } catch (error) {
      if (error instanceof Failure) return { refused: error.message };
      throw error;
    } finally {
      evolver.isBusy = false;
      this.onChange();
    }
  }

  private async release(request: ReleaseRequest): Promise<ReleaseReply> {
    const { shop, evolver, formerPrograms } = this;
    const before = shop.current;
    const change = this.changeOf(request);
    const paths = [...leavesOf(change).keys()];
    const values = withChange(before.values, change, paths);
    await this.rollOutOrUndo(before, await planRelease(shop, values));
    evolver.own = { ...evolver.own, values: overlay(evolver.own.values, change) };
    const services = new Set(paths.map(serviceOfPath));
    for (const name of services) {
      const program = before.values.services[name]?.program;
      if (program === values.services[name]?.program) continue;
      if (request.action === 'rollback') formerPrograms.delete(name);
      else formerPrograms.set(name, program || null);
    }
    const instances = shop.current.plan.services
      .filter(({ service }) => services.has(service))
      .map(async ({ name, service, httpPort }) => ({ name, service, ...(await readRelease(httpPort)) }));
    return { instances: await Promise.all(instances), notices: noticesWithoutEffect(paths, values) };
  }

  private async rollOutOrUndo(before: PlannedStage, next: PlannedStage): Promise<void> {
    try {
      await rollOut(this.shop, next);
    } catch (error) {
      await rollOut(this.shop, before);
      if (!(error instanceof Failure)) throw error;
      throw new Failure(`The release has failed, and the former version runs again.\n${error.message}`);
    }
  }

  /** Returns the chart values that the request changes. A key that is set to null is removed from the shop's values. */
  private changeOf(request: ReleaseRequest): Mapping {
    if (request.action === 'start') return renewCanaries(this.shop.current.values, request.values);
    const { action, service } = request;
    const { values } = this.shop.current;
    const isAsked = (name: string): boolean => service === undefined || name === service;
    const withCanary = servicesWithCanary(values).filter(isAsked);
    const ofCanary = (name: string): Mapping => {
      const program = values.services[name]?.canary?.program;
      return { canary: null, ...(action === 'promote' && program !== undefined && { program }) };
    };
    const changes =
      withCanary.length > 0 || action === 'promote'
        ? withCanary.map((name) => [name, ofCanary(name)] as const)
        : Object.keys(values.services)
            .filter(isAsked)
            .flatMap((name) => this.returnOf(name));
    if (changes.length > 0) return { services: Object.fromEntries(changes) };
    if (service !== undefined && !Object.hasOwn(values.services, service))
      throw new Failure(`The shop has no service ${service}.`);
    const subject = service === undefined ? 'No service has a' : `${service} has no`;
    throw new Failure(
      action === 'promote'
        ? `${subject} canary to promote. Start one with \`release start\`.`
        : `${subject} canary or former version, so there is nothing to roll back.`,
    );
  }

  /**
   * Returns the change of values that rolls a service back to its former program, as a list with one entry. The list is
   * empty if the service has no former program.
   */
  private returnOf(name: string): (readonly [string, Mapping])[] {
    const isReplaced = isBuiltIn(name) && Boolean(this.shop.current.values.services[name].program);
    const program = this.formerPrograms.get(name) ?? (isReplaced ? null : undefined);
    return program === undefined ? [] : [[name, { program }]];
  }
}

const serviceOfPath = (path: string): string => path.split('.')[1] ?? '';

/**
 * Applies `change` to the current values, and returns the validated result.
 * @throws Failure if the change cannot be applied to a running shop
 */
function withChange(current: Values, change: Mapping, paths: readonly string[]): Values {
  const others = paths.filter((path) => !releasedValue.test(path));
  if (paths.length === 0 || others.length > 0)
    throw new Failure(
      'A release sets services.NAME.canary or services.NAME.program, for example with -f examples/releases/wrong.yaml.' +
        (others.length === 0 ? '' : `\nOther values need a restart of the shop: ${others.join(', ')}`),
    );
  const { values } = shopValues({ complete: mergeValues({ ...current }, change) as unknown as Values });
  const absent = paths.map(serviceOfPath).find((name) => !current.services[name]?.replicas);
  if (absent !== undefined)
    throw new Failure(`Stage ${current.stage.number} has no instance of ${absent}. Start stage 9 or 10.`);
  return values;
}
