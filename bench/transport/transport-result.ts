import type { RemoteTransport } from '#contract/choices.js';
import type { StepTimes } from '#labs/rpc/steps.js';
import type { OrderFigures } from '../order/order-result.js';
import type { Machine } from '../report/machine.js';

/** Orders of one stage over one transport. */
export interface TransportFigures extends OrderFigures {
  readonly transport: RemoteTransport;
}

export interface TransportBenchResult {
  readonly machine: Machine;
  readonly seconds: number;
  readonly warmUpSeconds: number;
  readonly orders: readonly TransportFigures[];
  /** Single calls one after the other, between two processes without a database. */
  readonly calls: readonly StepTimes[];
}
