// The images of PostgreSQL, Redis and nginx, for nodes that cannot pull from Docker Hub.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { chartFolder } from '#launcher/repository.js';
import { defaultStage, plainValues } from '#launcher/plan/topology.js';
import { valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import { saveImage } from './base-image.js';
import { listMissing, requireOnNodes, type Cluster } from './clusters.js';
import { writeArchive } from './image-archive.js';
import type { Shell } from './shell.js';

/**
 * Returns the values that make the nodes pull PostgreSQL, Redis and nginx from TRISTATE_MIRROR. An image that a node has
 * already keeps its name, because a new name would restart the servers.
 * @param cluster undefined if it does not run
 */
export async function mirroredImages(cluster: Cluster | undefined, values: Mapping): Promise<Mapping> {
  const mirror = process.env['TRISTATE_MIRROR'];
  const images: Mapping = {};
  if (!mirror || valueAt(values, 'global.imageRegistry')) return images;
  const defaults = plainValues(chartFolder, defaultStage)['images'] as Record<string, string>;
  for (const [server, image] of Object.entries(defaults)) {
    const current = (valueAt(values, `images.${server}`) as string | undefined) ?? image;
    const isPulled =
      cluster && (await listMissing(cluster, [current])).size < (await cluster.listNodes()).length;
    if (!isPulled && `/${current}`.endsWith(`/${image}`)) images[`images.${server}`] = mirror + image;
  }
  return images;
}

/** Pulls with Docker each image that a node lacks, and loads it. Docker can reach a proxy on loopback, and a node cannot. */
export async function pullForNodes(shell: Shell, cluster: Cluster, manifest: string): Promise<void> {
  const images = manifest.match(/(?<=^ +image: )\S+/gm) ?? [];
  const layersFolder = join(cluster.folder, 'pulled');
  const archive = `${layersFolder}.tar`;
  // The archive has a manifest of its own, so it cannot stand for an image that is named by its digest.
  for (const name of new Set(images.filter((image) => /^[^@]+:[\w.-]+$/.test(image)))) {
    if ((await listMissing(cluster, [name])).size === 0) continue;
    if ((await shell.tryRead(['docker', 'image', 'inspect', name])) === undefined)
      await shell.run(`pull ${name}`, ['docker', 'pull', name]);
    // Docker's own archive can refer to platforms that it lacks, and kind refuses such an archive.
    await writeArchive(archive, {
      image: await saveImage(shell, name, layersFolder),
      names: [name],
      layersFolder,
    });
    await shell.run(`load ${name}`, cluster.loadCommand(archive));
    for (const path of [archive, layersFolder]) rmSync(path, { recursive: true });
    await requireOnNodes(cluster, [name]);
  }
}
