import { chownSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

import type { DataFolders } from '../state/data-folder.js';
import { findServer } from '../system/find-server.js';
import { redisAnswers } from '../system/readiness.js';
import type { ProcessPlan } from '../supervisor/process-supervisor.js';

interface RedisSettings {
  readonly port: number;
  readonly maxMemoryMb: number;
}

/** Redis as a cache: it writes nothing to disk, and evicts the least recently used entries. */
export function planRedis(
  { dataFolder, user }: DataFolders,
  { port, maxMemoryMb }: RedisSettings,
): ProcessPlan {
  const workingFolder = join(dataFolder, 'redis');
  mkdirSync(workingFolder, { recursive: true, mode: 0o700 });
  if (user) chownSync(workingFolder, user.uid, user.gid);
  const options = {
    bind: '127.0.0.1',
    port: String(port),
    save: '',
    appendonly: 'no',
    maxmemory: `${maxMemoryMb}mb`,
    'maxmemory-policy': 'allkeys-lru',
    // Rounds of background tasks a second, instead of 10. A read finds an expired key absent without them.
    hz: '2',
  };
  return {
    name: 'redis',
    kind: 'redis',
    port,
    command: findServer('redis-server'),
    args: Object.entries(options).flatMap(([key, value]) => [`--${key}`, value]),
    environment: { PATH: process.env['PATH'] ?? '' },
    workingFolder,
    user,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: () => redisAnswers(port),
  };
}
