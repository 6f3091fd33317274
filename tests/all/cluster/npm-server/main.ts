// Stands in for npm's registry in the closed network. Each argument is a folder with a package-lock.json, and with the
// cache that `npm ci` has filled from that file.
import { createReadStream, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';

interface LockedPackage {
  readonly name?: string;
  readonly version: string;
  readonly integrity?: string;
}

const port = 4873;
const packages = process.argv.slice(2).flatMap((folder) => {
  const lock = JSON.parse(readFileSync(path.join(folder, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, LockedPackage>;
  };
  return Object.entries(lock.packages).flatMap(([place, { integrity, ...locked }]) => {
    const name = locked.name ?? place.replace(/.*node_modules\//, '');
    const tarball = `/${name}/-/${path.basename(name)}-${locked.version}.tgz`;
    return integrity === undefined
      ? []
      : { ...locked, name, integrity, tarball, file: findInCache(folder, integrity) };
  });
});

/** npm's cache names each file by the hash of its content. */
function findInCache(folder: string, integrity: string): string {
  const [algorithm = '', base64 = ''] = integrity.split('-');
  const hash = Buffer.from(base64, 'base64').toString('hex');
  const parts = [hash.slice(0, 2), hash.slice(2, 4), hash.slice(4)];
  return path.join(folder, 'cache/_cacache/content-v2', algorithm, ...parts);
}

createServer(({ url = '', headers }, response) => {
  const wanted = url.replace(/%2f/i, '/');
  const download = packages.find(({ tarball }) => tarball === wanted);
  if (download !== undefined) {
    createReadStream(download.file)
      .on('error', () => response.writeHead(404).end())
      .pipe(response);
    return;
  }
  const versions = packages
    .filter(({ name }) => `/${name}` === wanted)
    .map(({ integrity, tarball, file: _file, ...locked }) => [
      locked.version,
      { ...locked, dist: { integrity, tarball: `http://${headers.host}${tarball}` } },
    ]);
  response.writeHead(versions.length === 0 ? 404 : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify({ name: wanted.slice(1), versions: Object.fromEntries(versions) }));
}).listen(port, () => process.stdout.write('listening\n'));
