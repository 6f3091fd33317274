import { Failure } from '#client/failure.js';
import type { ReplicaLag } from '#client/database-client.js';

/** Used in place of a failpoint: `fault add replica-lag --ms 3000 --ttl 60`. */
export const replicaLagFault = 'replica-lag';

/** Rejects options that apply to failpoints only. */
export function refuseOptionsOfFailpoints(options: Readonly<Record<string, unknown>>): void {
  const foreign = ['duration', 'percent', 'nth', 'times', 'correlation'].filter((name) => name in options);
  if (foreign.length > 0)
    throw new Failure(
      `A replica lag has the options --ms, --ttl and --process, but not --${foreign.join(', --')}.`,
    );
}

export function lagLine({ id, member, lagMs, leftMs }: ReplicaLag): string {
  return [id, replicaLagFault, `${lagMs} ms`, `in ${member}`, `${Math.ceil(leftMs / 1_000)} s left`].join(
    '  ',
  );
}
