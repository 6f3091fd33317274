/** A run of the combination test as data: the stages that it visits in one state folder, and what happens at each. */
import type { EvolveFailpoint } from '#protocols/evolve/phases.js';
import { combinationsOf, protocolsOf, type Combination } from './dimensions.js';

export type Fault = Exclude<Combination['fault'], 'none'>;

export interface Interruption {
  readonly kind: Exclude<Combination['interruption'], 'no-evolve' | 'none'>;
  /** Ctrl-C and `down` come from outside, as soon as the output shows that the run has passed this point. */
  readonly point: EvolveFailpoint;
}

export interface Visit extends Pick<Combination, 'stage' | 'layout' | 'synchronous' | 'service'> {
  /** How `evolve` leads here from the previous visit. Absent if `up` opens the stage. */
  readonly evolve?: {
    /** Each hits the last step of one command. All but the last come before the switch, so the step can be repeated. */
    readonly interruptions: readonly Interruption[];
    readonly resume: Combination['resume'];
  };
  /** They happen one after the other, while the customer uses all protocols of the stage. */
  readonly faults: readonly Fault[];
}

export interface Plan {
  readonly servers: Combination['servers'];
  /** Of each cluster. Absent: as many as the stage has. */
  readonly replicas?: number;
  readonly visits: readonly Visit[];
}

/** The combinations that a visit exercises. The stages that `evolve` only passes through do not count. */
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

/** For example `own servers: up 8 shared none; evolve (Ctrl-C, bare) 10 separate flush shipping, kill-primary`. */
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
