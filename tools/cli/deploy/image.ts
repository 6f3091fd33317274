import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashFiles } from '#bootstrap/folders.mjs';
import { Failure } from '#client/failure.js';
import { chartFolder, repositoryRoot } from '#launcher/repository.js';
import { defaultStage, plainValues } from '#launcher/topology.js';
import { valueAt, type Mapping } from '#launcher/values/mapping.js';
import { nodesWithout, type Cluster } from './clusters.js';
import type { Shell } from './shell.js';

export const repository = 'tristate';
/** Stands for the tag until the image is built. */
export const unknownTag = 'tree-HASH';
const hashLength = 12;

/** True for an image that this command has built from a working tree. */
export const isOfWorkingTree = (image?: string): boolean => image?.startsWith(`${repository}:tree-`) ?? false;

/** Builds the working tree, and brings the image to each node. Returns its tag, which depends only on its content. */
export async function deliverImage(shell: Shell, cluster: Cluster, values: Mapping): Promise<string> {
  const built = `${repository}:for-${cluster.context}`;
  // Docker takes the values from the environment, so a password in a mirror's URL is not printed.
  const mirrors = ['TRISTATE_MIRROR', 'TRISTATE_NPM_MIRROR'].filter((name) => process.env[name]);
  const options = mirrors.flatMap((name) => ['--build-arg', name]);
  if (process.env['DOCKER_BUILDKIT'] !== '0' && (await shell.tryRead(['docker', 'buildx', 'version'])))
    options.push('--file', writeIncrementalDockerfile());
  // In Docker's containerd store, an attestation turns the image into an index, which kind can fail to import.
  process.env['BUILDX_NO_DEFAULT_ATTESTATIONS'] = '1';
  await shell.run('build the image', ['docker', 'build', ...options, '--tag', built, '.']);
  const tag = shell.isDryRun ? unknownTag : await readTag(shell, built);
  // The chart puts the global registry in front of each image, and a node finds an image only by that whole name.
  const registry = (valueAt(values, 'global.imageRegistry') as string | undefined)?.replace(/\/$/, '');
  const image = `${registry ? `${registry}/` : ''}${repository}:${tag}`;
  await shell.run('tag it by its content', ['docker', 'tag', built, image]);
  if (shell.isDryRun || (await nodesWithout(cluster, image)).length > 0) {
    await cluster.load(image);
    if (shell.isDryRun) return tag;
    // minikube exits with 0 even if it could not load the image.
    const lacking = await nodesWithout(cluster, image);
    if (lacking.length > 0)
      throw new Failure(
        `${image} has not arrived on ${lacking.join(', ')}. Check the free disk space, and deploy again.`,
      );
  }
  shell.progress.line(`✓ each node has ${image}`);
  return tag;
}

/**
 * Writes a copy of the Dockerfile that keeps the build's output in BuildKit's cache, so that the next build compiles only
 * the changed files. The Dockerfile itself has no such mounts, because Docker without buildx rejects them.
 */
function writeIncrementalDockerfile(): string {
  const file = 'dist/incremental.Dockerfile';
  const mount = (folder: string): string =>
    `--mount=type=cache,id=tristate-${folder},target=/app/${folder},sharing=locked`;
  const text = readFileSync(join(repositoryRoot, 'Dockerfile'), 'utf8')
    .replace(
      /^RUN (.*bootstrap\/image\.mjs)/m,
      `RUN ${mount('dist')} ${mount('generated')} $1 && mv dist/image /image`,
    )
    .replace('--from=build /app/dist/image', '--from=build /image');
  writeFileSync(join(repositoryRoot, file), text);
  return file;
}

async function readTag(shell: Shell, image: string): Promise<string> {
  const files = await shell.read([
    'docker',
    'run',
    '--rm',
    '--network=none',
    image,
    'bootstrap/image-hash.mjs',
  ]);
  // The Dockerfile adds what is not in a file of the image, such as variables.
  return `tree-${hashFiles(['Dockerfile'], files).slice(0, hashLength)}`;
}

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
      cluster && (await nodesWithout(cluster, current)).length < (await cluster.listNodes()).length;
    if (!isPulled && `/${current}`.endsWith(`/${image}`)) images[`images.${server}`] = mirror + image;
  }
  return images;
}
