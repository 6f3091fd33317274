import type { SynchronousMode } from '../choices.js';
import type { Verb } from '../faults/disturbance.js';
import type { MachineLoad, QuotaMethod } from '../machines.js';
import type { Outcome } from './attempt-outcome.js';
import type { ToldAvailability } from './availability.js';
import type { Counts, LeaseState, NodeState } from './pulse.js';
import type { RunState } from './runs.js';

export type NodeKind = 'service' | 'nginx' | 'redis' | 'postgres' | 'store';

/** Role of a PostgreSQL server, of a coordinator, or of a member of the store. */
export type NodeRole = 'primary' | 'replica' | 'old-primary' | 'active' | 'standby' | 'leader' | 'follower';

/** One process or server of the running shop. */
export interface ShopNode {
  readonly name: string;
  /** Its service. For a server the kind, or its cluster if there are several: `account-postgres`. */
  readonly service: string;
  readonly kind: NodeKind;
  readonly state: NodeState;
  /** Time since the last response; 0 while it responds. */
  readonly silentMs: number;
  /** Set for a server on which no responding process reports. */
  readonly isUnreported?: true;
  /** The software version. Set only for an instance of a service, and only after the instance has responded. */
  readonly version?: string | undefined;
  /** Set only for a canary: the percentage of its service's requests that all canaries get together. */
  readonly canaryPercent?: number | undefined;
  readonly inFlight?: number;
  /** Mean duration of the requests since the last frame; absent without a request. */
  readonly latencyMs?: number;
  /** CPU time since the last frame, in percent of a core. */
  readonly cpuPercent?: number;
  /** Its machine during the last second. Absent without a CPU quota. */
  readonly machine?: MachineLoad & { readonly method: QuotaMethod };
  readonly role?: NodeRole;
  /**
   * The lease of a primary or former primary. It is `valid` while at least one responding process considers it valid,
   * because that process still sends its writes to this server.
   */
  readonly lease?: LeaseState;
  /** Set for a primary that no replica follows, and for a replica that may not be promoted without another server. */
  readonly waitsFor?: 'replica' | 'server';
  /** Synchronous mode of a PostgreSQL server's cluster. Absent while no database failover responds. */
  readonly synchronous?: SynchronousMode;
  /** Term of an active coordinator. */
  readonly term?: number;
  /** Time by which a replica is behind the primary. */
  readonly lagMs?: number;
  /** State in the control plane: `alive`, `suspect`, `dead`, `leaving`. Absent at stages without one. */
  readonly member?: string;
  /** Suspicion of the failure detector. */
  readonly phi?: number;
  readonly draining?: boolean;
  /** The control plane has taken it out of the traffic, because it fails requests. */
  readonly ejected?: true;
  /** Share of the recent reads that Redis has answered. */
  readonly hitPercent?: number;
}

/** Name of the callers outside the shop. */
export const visitors = 'visitors';

/** Calls between two nodes since the last frame. */
export interface NodeCalls {
  readonly from: string;
  readonly to: string;
  readonly counts: Counts;
}

/** State of the shop, every half second. */
export interface Frame {
  readonly atMs: number;
  readonly nodes: readonly ShopNode[];
  readonly calls: readonly NodeCalls[];
  /** Services that have called each other since the start of their processes, or declare it: `from` and `to`. */
  readonly links: ReadonlyArray<readonly [from: string, to: string]>;
  /** Absent in a recording. */
  readonly availability?: ToldAvailability;
}

/** An active fault. `Heal all` ends each of them, except the pause of a process in a container. */
export interface ActiveFault {
  readonly id: string;
  /** For example `crash at coordinator.decision.after-log`. */
  readonly what: string;
  /** Absent for a fault at a failpoint, and for the lag of a replica. */
  readonly verb?: Verb;
  readonly where: string;
  /** Absent for a drain, which has no end. */
  readonly leftMs?: number;
  /** A database cluster that runs with `synchronous: none`. It lasts until the mode changes. */
  readonly canLoseOrders?: true;
  /** Nothing ends it before its time. */
  readonly cannotHeal?: true;
  /** A partition: the processes that are separated from all others. */
  readonly group?: readonly string[];
  /** If the fault cuts or delays individual network links: the processes at the other end of these links. */
  readonly from?: readonly string[];
}

export type Surroundings = 'local' | 'compose' | 'chart';

/** The actions that a console can support. The page disables the buttons of unsupported actions, and shows the reason. */
export const consoleCapabilities = [
  'switch-stage',
  'signal-servers',
  'network-faults',
  'clock-faults',
  'run-labs',
] as const;
export type ConsoleCapability = (typeof consoleCapabilities)[number];

/** The shop that the console observes. */
export interface ShopDescription {
  /** Undefined while no shop responds. */
  readonly stage: number | undefined;
  readonly url: string;
  readonly where: Surroundings;
  readonly can: readonly ConsoleCapability[];
}

/** Progress of a change of the stage. */
export interface StageSwitch {
  readonly from: number | undefined;
  readonly to: number;
  readonly state: 'stopping' | 'starting' | 'ready' | 'failed';
  /** Lines of the launcher. */
  readonly lines: readonly string[];
}

/** The first order that a person placed in this console, as its customer last read it. */
export interface FirstOrder {
  readonly id: string;
  readonly placedAtStage: number;
  readonly state: 'confirmed' | 'lost' | 'unanswered';
  readonly readAtStage: number;
}

/** The outcomes that the console's visitors, real and simulated, have seen since the shop was started. */
export interface Sales {
  readonly confirmedOrders: number;
  /** Requests of simulated visitors that ended in a failure or a timeout. */
  readonly failedRequests: number;
  /** Those from stage 4 on, where a load balancer hides restarts. */
  readonly failedBehindBalancer: number;
  /** The stage at which the latest of them ended. */
  readonly lastFailureStage?: number | undefined;
  /** Their requests in each of the latest seconds. */
  readonly seconds: ReadonlyArray<Readonly<Record<Outcome, number>>>;
  readonly firstOrder?: FirstOrder;
}

/** Events of `GET /api/live`. */
export type LiveEvent =
  | { readonly kind: 'shop'; readonly shop: ShopDescription }
  | { readonly kind: 'frame'; readonly frame: Frame }
  | { readonly kind: 'faults'; readonly faults: readonly ActiveFault[] }
  | { readonly kind: 'run'; readonly run: RunState }
  | { readonly kind: 'sales'; readonly sales: Sales }
  /**
   * The current or latest `EvolveRun`, if there is one. Importing that type here would close a cycle.
   * `queuedStage` is the target of a further run, which begins when this run has succeeded.
   */
  | { readonly kind: 'evolve'; readonly run?: object; readonly queuedStage?: number }
  /** Without a change, none is in progress. */
  | { readonly kind: 'stage-switch'; readonly change?: StageSwitch };
