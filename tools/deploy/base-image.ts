// The image that Docker builds from the Dockerfile. An edit of the code does not rebuild it, but becomes a layer on top.
import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashFiles, listFiles } from '#bootstrap/shared/folders.mjs';
import { repositoryRoot } from '#launcher/repository.js';
import { unpackImage, type SavedImage } from './image-archive.js';
import type { FileHashes } from './program-tags.js';
import type { Shell } from './shell.js';

export interface BaseImage extends SavedImage {
  /** Identifies the inputs of the build, except for the sources. */
  readonly recipe: string;
  /** A hash of Node's version, and of the packages of npm and Debian. */
  readonly system: string;
  readonly files: FileHashes;
}

/** Returns the image whose layers are in `folder`, and builds it first if necessary. A dry run may get undefined. */
export async function provideBaseImage(
  shell: Shell,
  name: string,
  folder: string,
): Promise<BaseImage | undefined> {
  const record = join(folder, 'base.json');
  const known = existsSync(record) ? (JSON.parse(readFileSync(record, 'utf8')) as BaseImage) : undefined;
  const recipeFiles = hashRecipeFiles();
  if (known?.recipe === recipeFiles + (await readParentIds(shell))) return known;

  // Docker takes the values from the environment, so a password in a mirror's URL is not printed.
  const mirrors = ['TRISTATE_MIRROR', 'TRISTATE_NPM_MIRROR'].filter((variable) => process.env[variable]);
  const options = mirrors.flatMap((variable) => ['--build-arg', variable]);
  // Without --load, a builder in a container keeps the result in its cache, and an earlier image keeps the name.
  if (process.env['DOCKER_BUILDKIT'] !== '0' && (await shell.tryRead(['docker', 'buildx', 'version'])))
    options.push('--load');
  await shell.run('build the image', ['docker', 'build', ...options, '--tag', name, '.']);
  if (shell.isDryRun) return undefined;
  rmSync(record, { force: true });
  const hashes = await shell.read([
    'docker',
    'run',
    '--rm',
    '--network=none',
    name,
    'bootstrap/build/image-hash.mjs',
  ]);
  const base = {
    ...(await saveImage(shell, name, folder)),
    ...(JSON.parse(hashes) as Pick<BaseImage, 'system' | 'files'>),
    // The build may have pulled the parent images.
    recipe: recipeFiles + (await readParentIds(shell)),
  };
  writeFileSync(`${record}.next`, JSON.stringify(base));
  renameSync(`${record}.next`, record);
  return base;
}

/** Copies the layers of one of Docker's images into `folder`. */
export async function saveImage(shell: Shell, name: string, folder: string): Promise<SavedImage> {
  await shell.run('save the image', ['docker', 'save', '--output', `${folder}.tar`, name]);
  return unpackImage(`${folder}.tar`, folder);
}

/** Returns the words after each of these instructions in the Dockerfile. */
function readInstructions(names: string): string[][] {
  const text = readFileSync(join(repositoryRoot, 'Dockerfile'), 'utf8').replaceAll(/\\\r?\n/g, ' ');
  const lines = text.match(new RegExp(`(?<=^\\s*(${names})\\s).*`, 'gim')) ?? [];
  return lines.map((line) => line.match(/[^\s[\]",]+/g) ?? []);
}

/** Hashes the Dockerfile, and the files that it copies by name, such as package-lock.json. */
function hashRecipeFiles(): string {
  const copied = readInstructions('COPY|ADD')
    .filter((words) => !words.some((word) => word.startsWith('--from')))
    .flatMap((words) => words.slice(0, -1))
    .map((path) => path.replace(/[^/]*[*?].*/, ''))
    .filter((path) => /\w/.test(path) && existsSync(join(repositoryRoot, path)))
    .flatMap((path) => (statSync(join(repositoryRoot, path)).isFile() ? path : listFiles(path, '')));
  return hashFiles([
    'Dockerfile',
    '.dockerignore',
    'package-lock.json',
    'bootstrap/build/image.mjs',
    ...copied,
  ]);
}

/** Returns the ids of the images after FROM that Docker has, so that `docker pull` of a newer Node causes a build. */
async function readParentIds(shell: Shell): Promise<string> {
  const parents = readInstructions('FROM').flatMap(
    (words) => words.find((word) => !word.startsWith('--')) ?? [],
  );
  let ids = '';
  for (const parent of new Set(parents)) {
    const name = parent.replace('${TRISTATE_MIRROR}', process.env['TRISTATE_MIRROR'] ?? '');
    ids += (await shell.tryRead(['docker', 'image', 'inspect', '--format', '{{.Id}}', name])) ?? '';
  }
  return ids;
}
