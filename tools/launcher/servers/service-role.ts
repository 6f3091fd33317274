import { resendingFetch } from '#client/resending-fetch.js';
import type { Pulse } from '#contract/console/pulse.js';

const answerMs = 2_000;

/** Role of a coordinator: `active, term 3` or `standby`; undefined without a response. */
export async function coordinatorRole(port: number): Promise<string | undefined> {
  return (await readCoordinator(port)).role;
}

/** Returns the role of a coordinator, and its term if it is active. Both are absent without a response. */
export async function readCoordinator(port: number): Promise<{ role?: string; term?: number }> {
  const page = await read(port, '/metrics');
  const role = roleIn(page, 'coordinator_active');
  if (role !== 'active') return role === undefined ? {} : { role };
  const term = gauge(page, 'coordinator_term') ?? 0;
  return { role: `active, term ${term}`, term };
}

/** Role of a database failover: `active` or `standby`; undefined without a response. */
export async function failoverRole(port: number): Promise<string | undefined> {
  return roleIn(await read(port, '/metrics'), 'cluster_failover_active');
}

/** `leader` or `follower`; undefined without a response. */
export async function storeRole(port: number): Promise<string | undefined> {
  const page = await read(port, '/member');
  return page === '' ? undefined : (JSON.parse(page) as { role: string }).role;
}

/**
 * Asks the instance at `port` for its version and, if it is a canary, for the percentage of requests that canaries get.
 * Both are absent if the instance does not respond.
 */
export async function readRelease(port: number): Promise<Pick<Pulse, 'version' | 'canaryPercent'>> {
  const page = await read(port, '/pulse');
  const { version, canaryPercent } = page.startsWith('{')
    ? (JSON.parse(page) as Pulse)
    : ({} as Partial<Pulse>);
  return { ...(version !== undefined && { version }), ...(canaryPercent !== undefined && { canaryPercent }) };
}

/** Empty if the process is starting, paused or down, as its state shows. */
async function read(port: number, path: string): Promise<string> {
  try {
    const answer = await resendingFetch(`http://127.0.0.1:${port}${path}`, {
      signal: AbortSignal.timeout(answerMs),
    });
    return answer.ok ? await answer.text() : '';
  } catch {
    return '';
  }
}

function roleIn(page: string, name: string): 'active' | 'standby' | undefined {
  const active = gauge(page, name);
  return active === undefined ? undefined : active === 1 ? 'active' : 'standby';
}

function gauge(page: string, name: string): number | undefined {
  const value = new RegExp(`^${name}\\{[^}]*\\} (\\d+)$`, 'm').exec(page)?.[1];
  return value === undefined ? undefined : Number(value);
}
