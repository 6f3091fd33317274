/**
 * The only code of the launcher that drops a database or removes a data folder; tests/tidy/deletion-rules.ts enforces
 * that. A caller says what it wants to delete, and the guard inspects it first. No record can replace that inspection.
 */
import { existsSync, renameSync, rmSync } from 'node:fs';
import pg from 'pg';

import { serverName } from '#contract/database/cluster-names.js';
import { isBlocked } from '#database/evolve/open-transactions.js';
import { dropShopSchemas } from '#database/evolve/shop-schemas.js';
import { serverOf, type GuardedDatabases } from './guarded-databases.js';
import {
  inspectCluster,
  inspectDatabases,
  type InspectedDatabase,
  type Inspection,
} from './inspect-databases.js';
import { inspectDataFolder, unfinishedEnding, type FolderDeletion } from './inspect-folder.js';

/** Databases, and then those of their clusters that have nothing left. Stopped clusters are started meanwhile. */
export interface DatabaseDeletion {
  /**
   * `unused`: no customer has written to them. If one must stay for another reason, it loses only the shop's schemas.
   * `moved`: they are read-only, and other databases have their rows.
   */
  readonly kind: 'unused' | 'moved';
  readonly databases: GuardedDatabases;
  readonly names: readonly string[];
  /** The user has seen the list of their own objects in these databases, and has asked to delete them too. */
  readonly discardsOwnObjects?: boolean;
  /** The clusters to delete if they are empty, and if the running stage lacks them. */
  readonly clusters: readonly string[];
  /** Sees the inspection before anything is deleted. A caller that needs all or nothing throws here. */
  readonly onInspected?: (inspection: Inspection) => Promise<void>;
}

export interface DeletionOutcome {
  /** Names of databases, or the path of the folder. */
  readonly deleted: string[];
  /** A sentence for each database, cluster or folder that stays, with the reason. */
  readonly kept: string[];
}

/** Deletes what Tristate has created, if it holds nothing else and nobody uses it. Keeps and names the rest. Idempotent. */
export async function deleteGuarded(deletion: DatabaseDeletion | FolderDeletion): Promise<DeletionOutcome> {
  if (!('folder' in deletion)) {
    const { databases, kind, names, clusters } = deletion;
    const inspected = kind === 'moved' ? databases.stored : [];
    const needed = [...names, ...inspected, ...clusters.map((cluster) => serverOf(cluster))];
    return databases.visit(needed, () => deleteDatabases(deletion));
  }
  const { folder } = deletion;
  if (!existsSync(folder)) return { deleted: [], kept: [] };
  const reason = inspectDataFolder(deletion);
  if (reason !== undefined) return { deleted: [], kept: [`Kept the folder ${folder}, because ${reason}.`] };
  if (deletion.kind === 'replica') removeServerFolder(folder);
  else rmSync(folder, { recursive: true, force: true });
  return { deleted: [folder], kept: [] };
}

async function deleteDatabases(deletion: DatabaseDeletion): Promise<DeletionOutcome> {
  const { databases, kind, names, clusters, discardsOwnObjects = false } = deletion;
  const inspection = await inspectDatabases(databases, names, kind === 'moved');
  await deletion.onInspected?.(inspection);
  const { uniqueData, databases: inspected } = inspection;
  if (uniqueData.length > 0) {
    const all = inspected.map(({ name }) => name).join(', ');
    return { deleted: [], kept: [`Kept ${all}, because of customers' data: ${uniqueData.join(', ')}.`] };
  }
  const outcome: DeletionOutcome = { deleted: [], kept: [] };
  for (const name of names) {
    const found = inspected.find((one) => one.name === name);
    const reason = found && findReasonToKeep(found, discardsOwnObjects);
    if (reason === undefined) {
      await dropDatabase(databases, name);
      if (found !== undefined) outcome.deleted.push(name);
      continue;
    }
    outcome.kept.push(`Kept the database ${name}, because ${reason}.`);
    if (kind === 'unused' && found?.isForeign === false) await removeShopTables(databases, name);
  }
  for (const cluster of clusters) outcome.kept.push(...(await deleteEmptyCluster(databases, cluster)));
  return outcome;
}

function findReasonToKeep(found: InspectedDatabase, discardsOwnObjects: boolean): string | undefined {
  const { isForeign, services, sessions, otherRows, ownObjects } = found;
  if (isForeign) return 'Tristate has not created it';
  if (services.length > 0) return `the service ${services.join(', ')} uses it`;
  if (sessions.length > 0) return `it is in use: ${sessions.join(', ')}`;
  if (discardsOwnObjects) return undefined;
  if (ownObjects.length > 0) return `it holds ${ownObjects.join(', ')}`;
  return otherRows.length > 0 ? `it holds rows: ${otherRows.join(', ')}` : undefined;
}

/**
 * Also for a database that does not exist, or whose DROP was interrupted. Without FORCE, PostgreSQL refuses if somebody
 * has connected since the inspection.
 */
async function dropDatabase(databases: GuardedDatabases, name: string): Promise<void> {
  const ownSessions = `
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE datname = $1 AND application_name = current_setting('application_name')`;
  for (const cluster of databases.clustersOf([name])) {
    await databases.query(serverOf(cluster), ownSessions, [name]);
    await databases.query(serverOf(cluster), `DROP DATABASE IF EXISTS ${pg.escapeIdentifier(name)}`);
  }
  databases.forget(name);
}

/** An undo must not wait for a client that has locked the tables. They then stay, and the next step tries again. */
async function removeShopTables(databases: GuardedDatabases, name: string): Promise<void> {
  const { objects } = await databases.readNewShop();
  try {
    await databases.use((connections) => dropShopSchemas(connections, name, objects));
  } catch (error) {
    if (!isBlocked(error)) throw error;
  }
}

/** @returns the reason to keep the cluster, unless it is still a normal part of a stage */
async function deleteEmptyCluster(databases: GuardedDatabases, cluster: string): Promise<string[]> {
  const stored = databases.stored.filter((name) => databases.clusterOf(name) === cluster);
  if (databases.isPlanned(cluster) || (await databases.existing(stored)).length > 0) return [];
  const { record, primaryFolder: original } = databases.filesOf(cluster);
  const found = await inspectCluster(databases, cluster);
  if (found.length > 0)
    return [`Kept the cluster ${serverName(cluster)} in ${original}, because it holds ${found.join(', ')}.`];
  await databases.stop(cluster);
  for (const folder of databases.filesOf(cluster).folders.filter((one) => one !== original)) {
    const kind = folder.endsWith(unfinishedEnding) ? 'unfinished' : 'replica';
    const { kept } = await deleteGuarded({ kind, folder, original });
    if (kept.length > 0) return kept;
  }
  // A record without data would make the next start wait for a promotion.
  rmSync(record, { force: true });
  removeServerFolder(original);
  return [];
}

/** The folder loses its name first, so that an interrupted deletion leaves nothing that looks like a server's data. */
function removeServerFolder(folder: string): void {
  const doomed = `${folder}.deleted${unfinishedEnding}`;
  rmSync(doomed, { recursive: true, force: true });
  renameSync(folder, doomed);
  rmSync(doomed, { recursive: true, force: true });
}
