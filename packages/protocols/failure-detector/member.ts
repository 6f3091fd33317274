import type { DetectorName } from './detector.js';
import { PeriodicDetector, type PeriodicOptions } from './periodic.js';
import { PhiAccrualDetector, type PhiAccrualOptions } from './phi-accrual.js';
import type { MemberState } from './member-view.js';

/** Content of a heartbeat. */
export interface Heartbeat {
  readonly name: string;
  readonly service: string;
  /**
   * Start time of the process, in epoch milliseconds. A later one replaces an earlier one of the same name.
   */
  readonly incarnation: number;
  readonly httpAddress: string;
  /** Empty without a gRPC server. */
  readonly grpcAddress: string;
  /** Empty without a server of the RPC. */
  readonly rpcAddress: string;
  readonly version: string;
  /** Set only for a canary: the percentage of its service's requests that all canaries get together, 0 to 100. */
  readonly canaryPercent?: number | undefined;
  /** 0 to 1: used share of a core. */
  readonly load: number;
  readonly inFlight: number;
  readonly eventLoopLagMs: number;
  /** The process was asked to end, and completes its requests. */
  readonly leaving: boolean;
  /** The process gets more requests than it can complete in time. */
  readonly overloaded: boolean;
  /** Requests since the previous heartbeat. Shed load is in neither count. */
  readonly served?: number;
  readonly failed?: number;
}

export interface DetectorOptions {
  readonly periodic: PeriodicOptions;
  readonly phi: PhiAccrualOptions;
}

/** State of one process. */
export class Member {
  state: MemberState = 'alive';
  /** Time of the last change of the state. */
  sinceMs: number;
  /** Start of the slow start; undefined if the member got its full share from the beginning. */
  slowStartAtMs: number | undefined;
  draining = false;
  /** Only in the state suspect: results of probes in flight decide. */
  isProbed = false;
  /** Probes sent in this round. */
  probes = 0;
  maxProbes = 0;
  /** Only in the state dead: start of uninterrupted heartbeats. */
  steadySinceMs: number | undefined;
  lastBeatAtMs: number;
  readonly periodic: PeriodicDetector;
  readonly phi: PhiAccrualDetector;

  constructor(
    public latest: Heartbeat,
    options: DetectorOptions,
    atMs: number,
  ) {
    this.sinceMs = atMs;
    this.lastBeatAtMs = atMs;
    this.periodic = new PeriodicDetector(options.periodic, atMs);
    this.phi = new PhiAccrualDetector(options.phi, atMs);
  }

  suspectedBy(detector: DetectorName, nowMs: number): boolean {
    return (detector === 'periodic' ? this.periodic : this.phi).suspects(nowMs);
  }

  beat(heartbeat: Heartbeat, atMs: number): void {
    this.latest = heartbeat;
    this.lastBeatAtMs = atMs;
    for (const detector of [this.periodic, this.phi]) detector.beat(atMs);
  }

  signOfLife(atMs: number): void {
    for (const detector of [this.periodic, this.phi]) detector.signOfLife(atMs);
  }

  forgive(gapMs: number): void {
    this.lastBeatAtMs += gapMs;
    for (const detector of [this.periodic, this.phi]) detector.forgive(gapMs);
  }

  become(state: MemberState, atMs: number): void {
    this.state = state;
    this.sinceMs = atMs;
    this.isProbed = false;
    this.probes = 0;
    this.steadySinceMs = undefined;
  }
}
