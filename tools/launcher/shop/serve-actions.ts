import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { deleteOldRequestSchema, evolveRequestSchema } from '#contract/evolve.js';
import { disturbanceSchema } from '#contract/faults/disturbance.js';
import { quotaSuspensionSchema } from '#contract/machine-schemas.js';
import { releaseRequestSchema } from '#contract/release.js';
import type { Evolver } from '../evolve/evolver.js';
import { newAdminServer } from '../servers/admin-server.js';
import type { LocalFrontDoor } from '../servers/local-front-door.js';
import type { LocalMachines } from '../faults/local-machines.js';
import type { Releaser } from '../release/releaser.js';
import type { ServerActions } from '../faults/server-actions.js';

export interface ServedActions {
  readonly port: number;
  /** Ends all disturbances: a paused process could not stop in order. */
  close(): Promise<void>;
}

/** Offers the actions of the launcher to commands and to the console, on the loopback interface. `LauncherClient` calls them. */
export async function serveActions(
  actions: ServerActions,
  adminToken: string,
  evolver?: Evolver,
  machines?: LocalMachines,
  releaser?: Releaser,
  frontDoor?: LocalFrontDoor,
): Promise<ServedActions> {
  const server = newAdminServer(adminToken, async (call, body) => {
    if (call === 'POST /evolve') return evolver?.begin(evolveRequestSchema.parse(body));
    if (call === 'GET /evolve') return evolver?.read();
    if (call === 'DELETE /evolve') return evolver?.cancel();
    if (call === 'DELETE /old-databases')
      return evolver?.deleteOldDatabases(deleteOldRequestSchema.parse(body));
    if (call === 'POST /release') return releaser?.perform(releaseRequestSchema.parse(body));
    if (call === 'GET /results') return frontDoor?.readResults() ?? null;
    if (call === 'GET /machines') return machines?.loads ?? null;
    if (call === 'POST /machines/suspension') {
      machines?.suspend(quotaSuspensionSchema.parse(body).forMs);
      return {};
    }
    if (call === 'GET /disturbances') return actions.list();
    if (call === 'DELETE /disturbances') return { removed: await actions.endAll() };
    const [, id] = /^DELETE \/disturbances\/([\w-]+)$/.exec(call) ?? [];
    if (id !== undefined) return actions.end(id);
    const [, method, name] = /^(POST|DELETE) \/processes\/([\w-]+)\/disturbances$/.exec(call) ?? [];
    if (name === undefined) return undefined;
    return method === 'POST'
      ? actions.begin(name, disturbanceSchema.parse(body))
      : { removed: await actions.endAll(name) };
  });
  // A shop that was stopped during its start does not close this server.
  server.unref();
  await once(server.listen({ host: '127.0.0.1', port: 0 }), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      server.close().closeAllConnections();
      await actions.endAll();
    },
  };
}
