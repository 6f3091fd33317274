import type { LoggedRequest } from './load-plan.js';
import type { ClientCounts, SecondReport } from './recorder.js';
import type { MeasuredRequest } from './request-log.js';

/** Messages from a process that sends load to the process that started it. */
export type WorkerMessage =
  | { readonly kind: 'seconds'; readonly seconds: readonly SecondReport[] }
  | { readonly kind: 'requests'; readonly requests: readonly MeasuredRequest[] }
  | {
      readonly kind: 'end';
      readonly clients: ClientCounts;
      readonly log: readonly LoggedRequest[];
      /** The CPU time of the process during the load. Absent if the image of a pod is too old. */
      readonly cpuUs?: number;
    };
