import { readFileSync } from 'node:fs';
import { z } from 'zod';

/** dist/packages/service-kit/config, and the bundles, are four folders below the project. */
const packageJson = new URL('../../../../package.json', import.meta.url);

/** Version of the shop, from package.json. */
export function readVersion(): string {
  return z.object({ version: z.string() }).parse(JSON.parse(readFileSync(packageJson, 'utf8'))).version;
}

/** The control plane rejects heartbeats with a longer version. */
const maxVersionLength = 64;

/**
 * Appends the name of a release to a version, as the build metadata of a semantic version. For example, the program
 * `examples/releases/wrong` turns `0.4.0` into `0.4.0+wrong`.
 *
 * @param release the path of a program, the reference of an image, or both with a comma between them. The appended name
 * consists of the name of the program's file or folder, and the image's tag.
 */
export function withRelease(version: string, release: string): string {
  const names = release
    .split(',')
    .map((path) => path.replace(/(\/(main|index))?\.[cm]?js$/, '').replace(/^.*[/:]/, ''))
    .filter((name) => name !== '' && name !== version);
  return names.length === 0 ? version : `${version}+${names.join('.')}`.slice(0, maxVersionLength);
}
