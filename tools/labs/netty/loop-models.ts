export const loopModels = ['one', 'pool', 'groups'] as const;
export type LoopModel = (typeof loopModels)[number];

/** Threads beside the first one: a pool for the work, or event loops of their own. */
export const moreThreads = 2;

/** An event loop of the server that reads and writes connections. */
export interface EventLoop {
  /** Its number in /proc/PID/task on Linux. */
  readonly thread: number;
  /** Of the clients. */
  readonly ports: readonly number[];
}
