import { pulseSchema } from '#contract/console/pulse.js';
import { asSuperuser } from '../../postgres/roles.js';
import type { RunningProcess } from '../../state/run-record.js';
import type { StateFolder } from '../../state/state-folder.js';

/** A slower reading says too little about the clock. */
const maxReadingMs = 300;
const timeoutMs = 1_000;

type Process = Pick<RunningProcess, 'kind' | 'port'>;

/** Services and PostgreSQL servers can report their clocks, so only theirs are shifted. */
export function hasShiftableClock({ kind }: Pick<Process, 'kind'>): boolean {
  return kind === 'service' || kind === 'postgres';
}

/** How far the wall clock of a process is ahead of this machine's, by its own report. Undefined without a quick response. */
export async function measureOffsetMs(
  state: StateFolder,
  { kind, port }: Process,
): Promise<number | undefined> {
  try {
    if (kind === 'service') return await compare(() => readServiceClock(port));
    return await asSuperuser(state, port, (client) =>
      compare(async () => {
        const text = 'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS ms';
        return (await client.query<{ ms: number }>(text)).rows[0]?.ms;
      }),
    );
  } catch {
    return undefined;
  }
}

async function readServiceClock(port: number): Promise<number | undefined> {
  const response = await fetch(`http://127.0.0.1:${port}/pulse`, { signal: AbortSignal.timeout(timeoutMs) });
  return pulseSchema.parse(await response.json()).clockMs;
}

/** The first reading opens the connection and fills caches, so the second one counts. */
async function compare(read: () => Promise<number | undefined>): Promise<number | undefined> {
  await read();
  const sentAtMs = Date.now();
  const clockMs = await read();
  const tookMs = Date.now() - sentAtMs;
  if (clockMs === undefined || tookMs > maxReadingMs) return undefined;
  const offsetMs = clockMs - sentAtMs - tookMs / 2;
  // Adding 0 turns -0 into 0.
  const roundedTo = (stepMs: number): number => Math.round(offsetMs / stepMs) * stepMs + 0;
  // The reading is no more precise than the time that it took.
  return Math.abs(roundedTo(1_000) - offsetMs) <= tookMs / 2 + 2 ? roundedTo(1_000) : roundedTo(100);
}
