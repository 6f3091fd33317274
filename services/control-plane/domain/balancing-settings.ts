import type { z } from 'zod';
import type { balancingChangeSchema } from '#contract/control/balancing-openapi.js';
import { findName } from '#input/names.js';
import type { BalancingConfig } from '../config.js';
import { adaptedFactor } from '#protocols/balancing/adaptive-weight.js';
import {
  clientStrategies,
  frontDoorStrategies,
  fullWeight,
  minWeight,
  maxWeight,
} from '#protocols/balancing/strategy.js';
import type { AuditLog } from './audit-log.js';

/** State of a member, as input for the weights. */
export interface BalancedMember {
  readonly name: string;
  readonly service: string;
  /** CPU usage, from 0 to 1 core. */
  readonly load: number;
  /** Whether its load counts. The load of a dead or starting member means nothing. */
  readonly isSettled: boolean;
}

interface BalancingSettingsOptions {
  /** Settings until the first change. */
  readonly configured: BalancingConfig;
  readonly members: () => readonly BalancedMember[];
  readonly audit: AuditLog;
  /** Called after each change of strategy or weights. */
  readonly changed: () => void;
}

/** Absent fields keep their values. A weight of 100 is a full share. */
export type BalancingChange = z.output<typeof balancingChangeSchema>;

export interface BalancingRefusal {
  readonly code: 'unknown-strategy' | 'unknown-member' | 'weight-out-of-range';
  readonly detail: string;
}

export interface BalancingState extends BalancingConfig {
  /** Effective weight of every member: its setting times the factor from its load. */
  readonly weights: Readonly<Record<string, number>>;
}

/** Interval at which weights follow the loads. Each change reloads nginx. */
const adaptEveryMs = 2_000;
/** Weights change in steps of a tenth. Smaller changes do not justify a reload. */
const steps = 10;

/** Balancing strategies and weights. */
export class BalancingSettings {
  private state: BalancingConfig;
  private readonly set = new Map<string, number>();
  private readonly factors = new Map<string, number>();
  private readonly timer: NodeJS.Timeout;

  constructor(private readonly options: BalancingSettingsOptions) {
    this.state = options.configured;
    this.timer = setInterval(() => this.adapt(), adaptEveryMs);
    this.timer.unref();
  }

  /** What an operator has set, without the effect of the load. */
  get chosen(): BalancingChange {
    return { ...this.state, weights: Object.fromEntries(this.set) };
  }

  /** Takes over the settings of an earlier run. Its members may not have reported yet. */
  restore(chosen: BalancingChange): void {
    const { frontDoor, grpc, adaptive, eject } = this.state;
    this.state = {
      frontDoor: frontDoorStrategies.find((name) => name === chosen.frontDoor) ?? frontDoor,
      grpc: clientStrategies.find((name) => name === chosen.grpc) ?? grpc,
      adaptive: chosen.adaptive ?? adaptive,
      eject: chosen.eject ?? eject,
    };
    for (const [name, weight] of Object.entries(chosen.weights ?? {})) this.set.set(name, weight);
    this.options.changed();
  }

  view(): BalancingConfig {
    return this.state;
  }

  weightOf(member: string): number {
    const set = this.set.get(member) ?? fullWeight;
    const factor = this.state.adaptive ? (this.factors.get(member) ?? 1) : 1;
    return Math.max(minWeight, Math.round((set * Math.round(factor * steps)) / steps));
  }

  current(): BalancingState {
    const members = this.options.members();
    return {
      ...this.state,
      weights: Object.fromEntries(members.map(({ name }) => [name, this.weightOf(name)])),
    };
  }

  /** Applies a change completely, or not at all. */
  change(change: BalancingChange): BalancingRefusal | undefined {
    const { frontDoor, grpc } = this.state;
    const chosen = {
      frontDoor: findName(change.frontDoor ?? frontDoor, frontDoorStrategies),
      grpc: findName(change.grpc ?? grpc, clientStrategies),
    };
    if (chosen.frontDoor === undefined)
      return unknownStrategy('frontDoor', change.frontDoor, frontDoorStrategies);
    if (chosen.grpc === undefined) return unknownStrategy('grpc', change.grpc, clientStrategies);
    const weights = Object.entries(change.weights ?? {});
    const refusal = this.refuseWeights(weights);
    if (refusal !== undefined) return refusal;
    this.options.audit.add('admin', 'balancing-changed', { before: this.state, change });
    this.state = {
      frontDoor: chosen.frontDoor,
      grpc: chosen.grpc,
      adaptive: change.adaptive ?? this.state.adaptive,
      eject: change.eject ?? this.state.eject,
    };
    // Adaptation starts from the configured weights.
    if (!this.state.adaptive) this.factors.clear();
    for (const [name, weight] of weights) this.set.set(name, weight);
    this.options.changed();
    return undefined;
  }

  close(): void {
    clearInterval(this.timer);
  }

  /** Adjusts the weights towards equal loads. */
  adapt(): void {
    if (!this.state.adaptive) return;
    const settled = this.options.members().filter(({ isSettled }) => isSettled);
    for (const { name, service, load } of settled) {
      const loads = settled.filter((one) => one.service === service).map((one) => one.load);
      const mean = loads.reduce((sum, one) => sum + one, 0) / loads.length;
      this.factors.set(name, adaptedFactor(this.factors.get(name) ?? 1, load, mean));
    }
    this.options.changed();
  }

  private refuseWeights(weights: readonly (readonly [string, number])[]): BalancingRefusal | undefined {
    const names = this.options.members().map(({ name }) => name);
    for (const [name, weight] of weights) {
      // A weight outlasts the restart of its member, so it can also be changed in the meantime.
      if (!names.includes(name) && !this.set.has(name)) {
        return {
          code: 'unknown-member',
          detail: `There is no member ${name}; there are ${names.join(', ')}`,
        };
      }
      if (!Number.isInteger(weight) || weight < minWeight || weight > maxWeight) {
        const range = `a whole number from ${minWeight} to ${maxWeight}`;
        return {
          code: 'weight-out-of-range',
          detail: `The weight of ${name} must be ${range}, not ${weight}`,
        };
      }
    }
    return undefined;
  }
}

function unknownStrategy(
  side: string,
  asked: string | undefined,
  known: readonly string[],
): BalancingRefusal {
  return { code: 'unknown-strategy', detail: `${side}: there is no ${asked}; there are ${known.join(', ')}` };
}
