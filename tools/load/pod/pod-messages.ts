import type { WorkerPlan } from '../load-plan.js';
import type { WorkerMessage } from '../worker-message.js';

/** Lines of JSON on the input of a pod's sender. The end of the input stops the load. */
export type ToPod =
  /** Asks the sender to connect to the shop. */
  | { readonly kind: 'reach'; readonly url: string }
  | { readonly kind: 'clock' }
  /** The time in the plan is that of the pod's clock. */
  | { readonly kind: 'plan'; readonly plan: WorkerPlan };

/** Lines of JSON on its output. */
export type FromPod =
  | { readonly kind: 'reached' }
  /** Kubernetes has asked the pod to stop. */
  | { readonly kind: 'evicted' }
  | { readonly kind: 'clock'; readonly nowEpochMs: number }
  | WorkerMessage;

/** On the pod's loopback interface. The pod ends when the connection of its sender to this port ends. */
export const lifelinePort = 8080;

/** The clock by which workers keep their schedule. */
export function nowEpochMs(): number {
  return performance.timeOrigin + performance.now();
}
