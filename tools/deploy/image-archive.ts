// Writes the archives that `docker load`, `kind load image-archive` and `minikube image load` read. `docker save` always
// writes all layers. These archives can leave out the layers that the receiver has, as the OCI image layout allows.
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, readFileSync, realpathSync, rmSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { packTar, unpackTar, type TarSource } from 'modern-tar/fs';

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

/** An image that `docker save` has written. The path of each layer is relative to the folder with the unpacked archive. */
export interface SavedImage {
  readonly config: { rootfs: { diff_ids: string[] }; history?: object[] };
  readonly layers: readonly { descriptor: Descriptor; path: string }[];
}

interface Contents {
  readonly image: SavedImage;
  readonly names: readonly string[];
  /** A further layer on top of the image. */
  readonly changes?: Buffer;
  /** The folder with the layers of `image`. Without it, the archive has only `changes`. */
  readonly layersFolder?: string | undefined;
}

const describe = (type: string, content: Buffer): Descriptor => ({
  mediaType: `application/vnd.oci.image.${type}`,
  digest: `sha256:${createHash('sha256').update(content).digest('hex')}`,
  size: content.length,
});
const pathOf = ({ digest }: Descriptor): string => `blobs/${digest.replace(':', '/')}`;
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
/** Fixed attributes make a layer reproducible, and readable for the pods' user under any umask. */
const entry = (target: string, content: Buffer): TarSource => ({
  type: 'content',
  target,
  content,
  mode: target.endsWith('/') ? 0o755 : 0o644,
  uid: 0,
  gid: 0,
  mtime: new Date(0),
});

/** Unpacks the output of `docker save` into `folder`, and deletes the archive. */
export async function unpackImage(archive: string, folder: string): Promise<SavedImage> {
  rmSync(folder, { recursive: true, force: true });
  await pipeline(createReadStream(archive), unpackTar(folder));
  rmSync(archive);
  const read = (path: string): Buffer => readFileSync(join(folder, path));
  const [{ Config, Layers }] = JSON.parse(String(read('manifest.json'))) as [
    { Config: string; Layers: string[] },
  ];
  const layers = Layers.map((link) => {
    // Docker's containerd store saves compressed layers. Before Docker 25, a repeated layer is a symbolic link.
    const path = relative(realpathSync(folder), realpathSync(join(folder, link)));
    const content = read(path);
    const compression = { '1f8b': '+gzip', '28b5': '+zstd' }[content.toString('hex', 0, 2)] ?? '';
    return { descriptor: describe(`layer.v1.tar${compression}`, content), path };
  });
  return { config: JSON.parse(String(read(Config))) as SavedImage['config'], layers };
}

/** Returns a layer that writes these files below /app, by their paths. A file without content is deleted. */
export function packChanges(files: ReadonlyMap<string, Buffer | undefined>): Promise<Buffer> {
  const entries = new Map<string, Buffer>();
  for (const [path, content] of files) {
    const { dir, base } = posix.parse(`app/${path}`);
    let parent = '';
    for (const name of dir.split('/')) entries.set((parent += `${name}/`), Buffer.alloc(0));
    entries.set(`${parent}${content ? '' : '.wh.'}${base}`, content ?? Buffer.alloc(0));
  }
  return buffer(packTar([...entries].map(([target, content]) => entry(target, content))));
}

export async function writeArchive(
  file: string,
  { image, names, changes, layersFolder }: Contents,
): Promise<void> {
  const sources: TarSource[] = [];
  const addBlob = (type: string, content: Buffer): Descriptor => {
    const descriptor = describe(type, content);
    sources.push(entry(pathOf(descriptor), content));
    return descriptor;
  };
  if (layersFolder !== undefined)
    for (const [target, path] of new Map(image.layers.map((layer) => [pathOf(layer.descriptor), layer.path])))
      sources.push({ type: 'file', target, source: join(layersFolder, path) });
  const layers = image.layers.map(({ descriptor }) => descriptor);
  const settings = structuredClone(image.config);
  if (changes !== undefined) {
    const layer = addBlob('layer.v1.tar', changes);
    layers.push(layer);
    settings.rootfs.diff_ids.push(layer.digest);
    settings.history?.push({ created: new Date(0), created_by: 'npm run deploy' });
  }
  const config = addBlob('config.v1+json', json(settings));
  const mediaType = 'application/vnd.oci.image.manifest.v1+json';
  const manifest = addBlob('manifest.v1+json', json({ schemaVersion: 2, mediaType, config, layers }));
  const manifests = names.map((name) => ({
    ...manifest,
    annotations: { 'io.containerd.image.name': qualifiedName(name) },
  }));
  // containerd reads index.json, and Docker's classic store reads manifest.json.
  sources.push(
    entry('oci-layout', json({ imageLayoutVersion: '1.0.0' })),
    entry('index.json', json({ schemaVersion: 2, manifests })),
    entry(
      'manifest.json',
      json([{ Config: pathOf(config), RepoTags: names.map(qualifiedName), Layers: layers.map(pathOf) }]),
    ),
  );
  await pipeline(packTar(sources), createWriteStream(file));
}

/** Returns the name under which a container runtime looks for an image. `localhost/tristate` is not `tristate`. */
export function qualifiedName(image: string): string {
  const withRegistry = /^(localhost|[^/]*[.:][^/]*)\//.test(image) ? image : `docker.io/${image}`;
  return withRegistry.replace(/^docker\.io\/(?=[^/]+$)/, '$&library/');
}
