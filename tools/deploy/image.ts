import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { alone } from '#bootstrap/shared/alone.mjs';
import { hashImageFiles } from '#bootstrap/build/image-files.mjs';
import { repositoryRoot } from '#launcher/repository.js';
import { valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import { provideBaseImage, type BaseImage } from './base-image.js';
import { listMissing, requireOnNodes, type Cluster } from './clusters.js';
import { packChanges, writeArchive } from './image-archive.js';
import { shortHash, tagPrograms, type Tags } from './program-tags.js';
import type { Shell, Words } from './shell.js';

export const repository = 'tristate';

/** True for an image that this command has built from a working tree. */
export const isOfWorkingTree = (image?: string): boolean => image?.startsWith(`${repository}:tree-`) ?? false;

/** The image of the working tree: the base image, and one layer with the files that differ from it. */
export class TreeImage {
  private constructor(
    private readonly shell: Shell,
    private readonly cluster: Cluster,
    private readonly base: BaseImage,
    private readonly changes: Buffer,
    readonly tags: Tags,
  ) {}

  /** Packs the build in dist/. A dry run prints the commands, and gets undefined. */
  static async pack(shell: Shell, cluster: Cluster): Promise<TreeImage | undefined> {
    const name = `${repository}:base-for-${cluster.context}`;
    const base = await provideBaseImage(shell, name, join(cluster.folder, 'base'));
    if (base === undefined || shell.isDryRun) {
      await shell.run('load the image', cluster.loadCommand(join(cluster.folder, 'image.tar')));
      return undefined;
    }
    // Under the build's lock, the tags and the layer describe the same files.
    return alone(async () => {
      const files = hashImageFiles();
      const changed = Object.keys({ ...base.files, ...files })
        .filter((path) => files[path] !== base.files[path])
        .map((path) => [path, path in files ? readFileSync(join(repositoryRoot, path)) : undefined] as const);
      const tags = tagPrograms(files, base.recipe + base.system);
      return new TreeImage(shell, cluster, base, await packChanges(new Map(changed)), tags);
    });
  }

  /** Brings each tag to each node, and reads it back. */
  async loadIntoNodes(values: Mapping): Promise<void> {
    const { cluster, tags } = this;
    // The chart puts the global registry in front of each image, and a node finds an image only by that whole name.
    const registry = (valueAt(values, 'global.imageRegistry') as string | undefined)?.replace(/\/$/, '');
    const nameOf = (tag: string): string => `${registry ? `${registry}/` : ''}${repository}:${tag}`;
    // A node with this name has the layers of the base image.
    const baseName = nameOf(`base-${shortHash(this.base.layers)}`);
    const wanted = [baseName, ...[tags.tree, ...Object.values(tags.programs)].map(nameOf)];
    const names = [...new Set([...(await listMissing(cluster, wanted)).values()].flat())];
    if (names.length === 0) return;
    const load = async (isWhole: boolean): Promise<void> => {
      await this.load('the nodes', cluster.loadCommand, names, isWhole);
      await requireOnNodes(cluster, names);
    };
    // A runtime may refuse an archive without all layers, or may have deleted a layer.
    await (names.includes(baseName) ? load(true) : load(false).catch(() => load(true)));
  }

  /** Gives Docker the image too, for `docker run` and `docker push`. */
  async loadIntoDocker(): Promise<void> {
    const name = `${repository}:${this.tags.tree}`;
    if ((await this.shell.tryRead(['docker', 'image', 'inspect', name])) !== undefined) return;
    const load = (isWhole: boolean): Promise<void> =>
      this.load(`Docker as ${name}`, (archive) => ['docker', 'load', '--input', archive], [name], isWhole);
    // The containerd store would accept an archive without the layers that it lacks.
    const baseName = `${repository}:base-for-${this.cluster.context}`;
    const layers = await this.shell.tryRead([
      'docker',
      'image',
      'inspect',
      '--format',
      '{{.RootFS}}',
      baseName,
    ]);
    const hasBase = this.base.config.rootfs.diff_ids.every((id) => layers?.includes(id));
    await (hasBase ? load(false).catch(() => load(true)) : load(true));
  }

  private async load(
    receiver: string,
    command: (archive: string) => Words,
    names: string[],
    isWhole: boolean,
  ): Promise<void> {
    const archive = join(this.cluster.folder, 'image.tar');
    const layersFolder = isWhole ? join(this.cluster.folder, 'base') : undefined;
    try {
      await writeArchive(archive, { image: this.base, changes: this.changes, names, layersFolder });
      await this.shell.run(
        `load the ${isWhole ? 'image' : 'changed files'} into ${receiver}`,
        command(archive),
      );
    } finally {
      rmSync(archive, { force: true });
    }
  }
}
