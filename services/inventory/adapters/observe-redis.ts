import { newScriptedRedis, type RedisConfig, type ScriptedRedis } from '#cache/redis-client.js';
import type { NodeState } from '#contract/console/pulse.js';
import type { Traffic } from '#service-kit/traffic/traffic.js';

const silentAfterMs = 900;
/** A connection that stays silent may lead to a server that has been replaced. */
const maxSilenceMs = 3_000;

/**
 * Pings Redis while someone reads the pulse. The cache notices a paused Redis only when it reads, and then closes its
 * connection, after which it cannot tell a pause from a crash.
 */
export function observeRedis(config: RedisConfig, traffic: Traffic): void {
  let redis: ScriptedRedis | undefined;
  let absence: NodeState | undefined;
  traffic.probeOnPulse(async () => {
    const beganAtMs = performance.now();
    const silence = setTimeout(() => (absence = 'silent'), silentAfterMs).unref();
    try {
      if (redis?.status !== 'ready') {
        redis?.disconnect();
        redis = newScriptedRedis(config, maxSilenceMs, 'listener').on('error', () => undefined);
        await redis.connect();
      }
      await redis.ping();
      absence = undefined;
    } catch {
      absence = performance.now() - beganAtMs < silentAfterMs ? 'down' : 'silent';
      redis?.disconnect();
      // It stays `ready` until the server confirms the close, and would fail the next ping at once.
      redis = undefined;
    }
    clearTimeout(silence);
  });
  traffic.onPulse((pulse) => {
    if (absence !== undefined) pulse.servers['redis'] = absence;
  });
}
