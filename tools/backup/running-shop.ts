/** A running shop, as backup and restore reach it on one machine or in containers. */
import type { Shell } from './shell.js';
import type { RunningServer } from './sql.js';

export interface RunningCluster {
  readonly name: string;
  readonly primary: RunningServer;
}

/** A process that takes customers' requests. */
export interface Gate {
  readonly name: string;
  readonly service: string;
  /** Runs `node` where `address` can be reached. */
  readonly shell: Shell;
  readonly address: string;
}

export interface Gates {
  readonly all: readonly Gate[];
  readonly adminToken: string;
}

export interface RunningShop {
  readonly stage: number;
  readonly clusters: readonly RunningCluster[];
  readonly findGates: () => Promise<Gates>;
}

/** True for the services that neither take orders nor finish them while their gate is closed. */
export function needsNoGate(service: string): boolean {
  return ['control-plane', 'database-failover', 'coordinator', 'search'].includes(service);
}
