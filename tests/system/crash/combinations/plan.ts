/**
 * The plan of one run of the combination test. A run is a list of visits in one state folder. A visit is a stage at
 * which the run stops, injects faults and checks the shop.
 */
import type { EvolveFailpoint } from '#protocols/evolve/phases.js';
import { combinationsOf, protocolsOf, type Combination } from './dimensions.js';

export type Fault = Exclude<Combination['fault'], 'none'>;

export interface Interruption {
  readonly kind: Exclude<Combination['interruption'], 'no-evolve' | 'none'>;
  /**
   * The failpoint that is passed to `evolve --fault`. Ctrl-C and `down` use no failpoint. For them, the test interrupts
   * `evolve` as soon as its output shows the end of the phase that `point` names.
   */
  readonly point: EvolveFailpoint;
}

export interface Visit extends Pick<Combination, 'stage' | 'layout' | 'synchronous' | 'service'> {
  /** Describes the `evolve` that leads here from the previous visit. Absent if `up` starts the stage. */
  readonly evolve?: {
    /**
     * The test runs `evolve` once for each interruption, and interrupts its step to this stage. All but the last
     * interruption come before the phase `switch`, the point of no return, so that the step is undone and can be
     * repeated.
     */
    readonly interruptions: readonly Interruption[];
    readonly resume: Combination['resume'];
  };
  /** The faults are injected one after the other, while the customer uses all protocols of the stage. */
  readonly faults: readonly Fault[];
}

export interface Plan {
  readonly servers: Combination['servers'];
  /** The number of replicas of each cluster. Absent: the default of the stage. */
  readonly replicas?: number;
  readonly visits: readonly Visit[];
}

/** Returns the combinations that a visit exercises. The stages that `evolve` only passes through do not count. */
export function combinationsAt(
  visit: Visit,
  previous: Visit | undefined,
  servers: Plan['servers'],
): Combination[] {
  const { stage, layout, synchronous, service, evolve, faults } = visit;
  const from = evolve === undefined ? visit : previous!;
  const changes = (['layout', 'synchronous'] as const).filter((name) => from[name] !== visit[name]);
  const kinds = evolve?.interruptions.map(({ kind }) => kind) ?? (['no-evolve'] as const);
  const all = combinationsOf({
    stage: [stage],
    layout: [layout],
    synchronous: [synchronous],
    servers: [servers],
    service: [service],
    protocol: protocolsOf(stage),
    fault: ['none', ...faults],
    interruption: kinds.length > 0 ? kinds : ['none'],
    change: changes.length > 0 ? changes : ['nothing'],
    steps: [stage - from.stage > 1 ? 'several' : 'one'],
    resume: [evolve?.resume ?? 'same'],
  });
  // The customer uses the protocol `none` only while there is no fault.
  return all.filter(({ protocol, fault }) => protocol !== 'none' || fault === 'none');
}

export function combinationsIn({ visits, servers }: Plan): Combination[] {
  return visits.flatMap((visit, index) => combinationsAt(visit, visits[index - 1], servers));
}

/**
 * Returns the plan as one line for the name of its test, such as
 * `own servers: up 9 shared none; evolve 10 shared flush`. Each visit shows its command, stage, layout and synchronous
 * mode.
 */
export function describePlan({ servers, visits }: Plan): string {
  const texts = visits.map(({ stage, layout, synchronous, service, evolve, faults }) => {
    const events =
      evolve?.interruptions.map(({ kind, point }) => `${kind} at ${point.replace('evolve.', '')}`) ?? [];
    const interruptions = events.length === 0 ? '' : ` (${[...events, evolve!.resume].join(', ')})`;
    const shop = [stage, layout, synchronous, ...(service === 'none' ? [] : [service])].join(' ');
    return [`${evolve === undefined ? 'up' : `evolve${interruptions}`} ${shop}`, ...faults].join(', ');
  });
  return `${servers} servers: ${texts.join('; ')}`;
}
