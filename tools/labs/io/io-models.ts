/** Ways to wait for the bytes of many connections. */
export const modelNames = [
  'blocking',
  'thread-pool',
  'busy-poll',
  'poll',
  'epoll',
  'kqueue',
  'io_uring',
  'node',
] as const;
export type ModelName = (typeof modelNames)[number];

/** The reason why a model is not measured with a number of connections. */
export type Limit =
  | { readonly code: 'max-threads'; readonly maxThreads: number; readonly threadMb: number }
  | { readonly code: 'max-pool-threads'; readonly maxThreads: number }
  | { readonly code: 'max-open-files'; readonly maxOpenFiles: number };

/** Files that a process opens beside its connections. */
export const otherFiles = 100;
/** 100 worker threads need 0.9 GB and some seconds to start; 10,000 would need 90 GB. */
const threads = { maxThreads: 100, threadMb: 9 } as const;
/** libuv's own limit. One thread accepts the connections. */
export const maxPoolThreads = 1_024;

export function limitOf(model: ModelName, connections: number, maxOpenFiles: number): Limit | undefined {
  if (model === 'blocking' && connections > threads.maxThreads) return { code: 'max-threads', ...threads };
  if (model === 'thread-pool' && connections >= maxPoolThreads)
    return { code: 'max-pool-threads', maxThreads: maxPoolThreads };
  return connections + otherFiles > maxOpenFiles ? { code: 'max-open-files', maxOpenFiles } : undefined;
}
