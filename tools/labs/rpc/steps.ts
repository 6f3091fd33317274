/** Kinds of calls whose steps are compared. */
export const transports = ['rpc', 'grpc', 'http'] as const;
export type TransportName = (typeof transports)[number];

/**
 * The ten steps of a remote call: 1 the caller calls the stub; 2 arguments to bytes; 3 through sockets to the server;
 * 4 bytes to arguments; 5 the stub calls the method; 6 the method runs; 7 result to bytes; 8 through sockets to the
 * client; 9 bytes to result; 10 the caller continues.
 */
export const stepCount = 10;

export interface StepTimes {
  readonly transport: TransportName;
  readonly calls: number;
  /** Time of each step. They add up to the total. */
  readonly stepsUs: readonly number[];
  readonly totalUs: number;
}

export interface StepsPlan {
  readonly transport: TransportName;
  /** Size of the argument. The result stays the same. */
  readonly argumentBytes: number;
  /** Time for which the method keeps its processor busy. */
  readonly workMs: number;
}

export type StepsClientPlan = StepsPlan & { readonly port: number; readonly calls: number };

/** Moments of one side in µs: those of the first call, then those of the second, and so on. */
export type Moments = readonly number[];

/** Moments of each call. Those of the server are between the third and the fourth of the client. */
const clientMoments = 6;
const momentsBefore = 3;
const serverMoments = 5;

/**
 * Steps of the calls whose total is near the median. A mean over all calls would show the pauses of the machine.
 * @param client moments of the measured calls @param served moments of all calls; the measured ones are the last
 */
export function averageSteps(transport: TransportName, client: Moments, served: Moments): StepTimes {
  const server = served.slice((-client.length / clientMoments) * serverMoments);
  const calls = Array.from({ length: client.length / clientMoments }, (_, call) => {
    const own = client.slice(call * clientMoments, (call + 1) * clientMoments);
    const moments = [
      ...own.slice(0, momentsBefore),
      ...server.slice(call * serverMoments, (call + 1) * serverMoments),
      ...own.slice(momentsBefore),
    ];
    return moments.slice(1).map((moment, step) => moment - (moments[step] ?? 0));
  });
  const typical = calls
    .map((steps) => ({ steps, totalUs: steps.reduce((sum, step) => sum + step, 0) }))
    .toSorted((one, other) => one.totalUs - other.totalUs)
    .slice(Math.floor(calls.length * 0.4), Math.ceil(calls.length * 0.6));
  const mean = (of: (call: (typeof typical)[number]) => number): number =>
    typical.reduce((sum, call) => sum + of(call), 0) / typical.length;
  return {
    transport,
    calls: calls.length,
    stepsUs: Array.from({ length: stepCount }, (_, step) => mean(({ steps }) => steps[step] ?? 0)),
    totalUs: mean(({ totalUs }) => totalUs),
  };
}
