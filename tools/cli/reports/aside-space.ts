// The line of `status` about the space that the sets of `aside` take.
import { findSets, type Volume } from '#backup/aside-sets.js';
import { volumesOf } from '#backup/containers/container-shop.js';
import { KubernetesShop } from '#backup/containers/kubernetes.js';
import { volumeOf } from '#backup/machine/servers.js';
import type { Release } from '#kube/release.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import { commandAt, type Place } from '../backup-place.js';
import { describeSpace } from './aside-text.js';

export async function describeSetsOfRelease(release: Release): Promise<string | undefined> {
  const shop = new KubernetesShop(release, undefined);
  return describeSets({ kind: 'kubernetes', shop, release }, volumesOf(await shop.open()));
}

/** @param path of the state folder, as the user has typed it */
export function describeSetsOfFolder(state: StateFolder, path: string): Promise<string | undefined> {
  return describeSets({ kind: 'machine', state: path }, [volumeOf(state)]);
}

async function describeSets(place: Place, volumes: readonly Volume[]): Promise<string | undefined> {
  const sets = await findSets(volumes);
  return sets.length === 0
    ? undefined
    : `\n${describeSpace(sets)} To list or delete sets: ${commandAt(place)(['aside'])}`;
}
