import type { StateFolder } from '../state/state-folder.js';
import { asSuperuser } from './roles.js';

interface Look {
  readonly replica: boolean;
  readonly streaming: boolean;
  readonly lagMs: number;
}

const look = `
  SELECT pg_is_in_recovery() AS replica,
    EXISTS (SELECT 1 FROM pg_stat_wal_receiver WHERE status = 'streaming') AS streaming,
    CASE WHEN pg_last_wal_receive_lsn() IS NOT DISTINCT FROM pg_last_wal_replay_lsn() THEN 0
      ELSE greatest(round(extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000), 0)
    END::float8 AS "lagMs"`;

/** Current role of a server in a cluster; undefined without a response. */
export async function serverRole(state: StateFolder, port: number): Promise<string | undefined> {
  try {
    return await asSuperuser(state, port, async (client) => {
      const { rows } = await client.query<Look>(look);
      return rows[0] && describeRole(rows[0]);
    });
  } catch {
    // The server is starting, paused or down, as its state shows.
    return undefined;
  }
}

function describeRole({ replica, streaming, lagMs }: Look): string {
  if (!replica) return 'primary';
  return `replica, ${streaming ? '' : 'not streaming, '}${lagMs} ms behind`;
}
