import { statfsSync } from 'node:fs';

import { Failure } from '#client/failure.js';
import { findCustomerData } from '#database/evolve/customer-data.js';
import { sourcesOf, targetsOf } from '#database/evolve/moves.js';
import { placementOf, publicPorts } from '../plan.js';
import { probePort } from '../ports.js';
import type { ShopParts } from '../shop-parts.js';
import { stateArgument } from '../state-folder.js';
import { readUsers } from '../users.js';
import { readEvolveRecord } from './evolve-record.js';
import type { PlannedStep } from './plan-steps.js';
import { ShopDatabases } from './shop-databases.js';

const bytesPerMb = 1024 * 1024;
/** Room for the orders and logs that arrive during the run. */
const reserveBytes = 200 * bytesPerMb;
/** Each server stores a copy, and for a while also its log, which is about twice as large. */
const bytesPerCopiedByte = 3;

/** @throws Failure with the way forward, if the shop cannot take these steps. Changes nothing. */
export async function refuseUnsafeSteps(shop: ShopParts, steps: readonly PlannedStep[]): Promise<void> {
  const { site, current } = shop;
  const at = stateArgument(site.state.path);
  const { run, readOnly, reachedStage } = readEvolveRecord(site.state);
  if (run !== undefined)
    throw new Failure(
      `An earlier \`evolve\` could not clean up. Run \`npx tristate down${at}\`, and then this command again.`,
    );
  if (site.network !== undefined)
    throw new Failure('A shop with --network-faults cannot evolve. Start it without that option.');
  if (
    Object.values(placementOf(current.values))
      .flat()
      .some((name) => readOnly.includes(name))
  )
    throw new Failure(
      `This stage shows old data, which has moved to stage ${reachedStage}. Continue there: ` +
        `\`npx tristate down${at}\`, and \`npx tristate up${at} --stage ${reachedStage}\`.`,
    );
  for (const step of steps) await refuseUsedTargets(shop, step);
  await refuseFullDisk(shop, steps);
  const own = publicPorts(current.values, site.port);
  for (const port of new Set(steps.flatMap(({ to }) => publicPorts(to, site.port))))
    if (!own.includes(port) && (await probePort(port)) !== 'free')
      throw new Failure(
        `The instances of stage 3 need port ${port}, which is in use. Free it, or start the shop with another --port.`,
      );
}

export async function refuseUsedTargets(shop: ShopParts, { to, moves }: PlannedStep): Promise<void> {
  const { state } = shop.site;
  const databases = new ShopDatabases(shop);
  const targets = await databases.existing(targetsOf(moves));
  const owners = readUsers(state).map(({ owner }) => owner);
  const found = await databases.use((connections) => findCustomerData(connections, targets, owners));
  if (found.length === 0) return;
  const { number } = to.stage;
  throw new Failure(
    `Stage ${number} has customers' data of its own: ${found.join(', ')}. \`evolve\` overwrites nothing.\n` +
      `To open that data: \`npx tristate down${stateArgument(state.path)}\`, and \`npx tristate up${stateArgument(state.path)} --stage ${number}\`.\n` +
      'To evolve a shop: start a new one with `npx tristate up --stage 1 --state FOLDER`.',
  );
}

async function refuseFullDisk(shop: ShopParts, steps: readonly PlannedStep[]): Promise<void> {
  const text = `SELECT datname AS name, pg_database_size(oid)::float8 AS bytes FROM pg_database`;
  const sizes = await new ShopDatabases(shop).query<{ name: string; bytes: number }>(text);
  const sum = (list: typeof sizes): number => list.reduce((total, { bytes }) => total + bytes, 0);
  const sources = sourcesOf(steps.flatMap(({ moves }) => moves));
  const needed = neededBytes(steps, {
    server: sum(sizes),
    data: sum(sizes.filter(({ name }) => sources.includes(name))),
  });
  const { dataFolder } = shop.site.folders;
  const { bavail, bsize } = statfsSync(dataFolder);
  const inMb = (bytes: number): string => `${Math.round(bytes / bytesPerMb).toLocaleString('en-US')} MB`;
  if (bavail * bsize < needed)
    throw new Failure(
      `These steps need about ${inMb(needed)} of disk space, and ${dataFolder} has ${inMb(bavail * bsize)}. ` +
        'Free some, or evolve to an earlier stage. `npx tristate evolve --delete-old` deletes the databases of earlier steps.',
    );
}

/** @param bytes size of all databases of one server, and of those whose data moves */
export function neededBytes(steps: readonly PlannedStep[], bytes: { server: number; data: number }): number {
  return steps.reduce((sum, { from, to, moves }) => {
    const clones = (to.postgres.replicas - from.postgres.replicas) * bytes.server;
    return (
      sum + clones + (moves.length === 0 ? 0 : (1 + to.postgres.replicas) * bytesPerCopiedByte * bytes.data)
    );
  }, reserveBytes);
}
