import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import type { Release } from './release.js';

const canarySource = `
  import { releases } from './catalogue.js';
  const services = {
    order: () => import('#services/order/main.js'),
    inventory: () => import('#services/inventory/main.js'),
    account: () => import('#services/account/main.js'),
    search: () => import('#services/search/main.js'),
    coordinator: () => import('#services/coordinator/main.js'),
    'control-plane': () => import('#services/control-plane/main.js'),
  };
  export function start(name) {
    const release = releases.find((one) => one.name === name);
    release.change();
    return services[release.service]();
  }`;
/** As deep in dist/ as the modules that look for files from their own location. */
const canaryBundle = 'bundle/canary/main.js';
/** Optional packages that are not installed, and packages that read files beside their own. */
const external = [
  '@fastify/multipart',
  '@fastify/static',
  '@fastify/view',
  '@nestjs/microservices',
  '@nestjs/platform-express',
  '@nestjs/websockets',
  'class-transformer',
  'class-validator',
  'node-pg-migrate',
  'pg-native',
];

/** Writes the programs of a catalogue into a checkout, so that imports such as `#services/…` load its code. */
export class Programs {
  private readonly folder: string;

  /** @param catalogue a JavaScript module that exports `releases`, and may import `./release.js` */
  constructor(
    readonly checkout: string,
    catalogue = join(import.meta.dirname, 'catalogue.js'),
  ) {
    this.folder = mkdtempSync(join(checkout, 'dist/.bad-releases-'));
    copyFileSync(catalogue, join(this.folder, 'catalogue.js'));
    for (const name of ['release.js', 'record-requests.js'])
      copyFileSync(join(import.meta.dirname, name), join(this.folder, name));
    writeFileSync(
      this.commandLine,
      "await (await import('../bundle/cli/main.js')).main(process.argv.slice(2));",
    );
  }

  /** Runs `tristate` without the check for an outdated build, which takes longer than most commands. */
  get commandLine(): string {
    return join(this.folder, 'tristate.js');
  }

  /** The file in which all instances of the order service record their requests. */
  get requestsFile(): string {
    return join(this.folder, 'requests.jsonl');
  }

  async listReleases(): Promise<readonly Release[] | undefined> {
    return (await import(pathToFileURL(join(this.folder, 'catalogue.js')).href)).releases;
  }

  /** Returns the path of the unchanged order service, with the recording of its requests. */
  writeStableOrder(): string {
    return this.write('recorded', ["await import('../bundle/services/order/main.js');"]);
  }

  /** Returns the path of the program. All canaries share a bundle, which starts much faster than their modules. */
  writeCanary({ name }: Release): string {
    const outfile = join(this.folder, canaryBundle);
    if (!existsSync(outfile))
      buildSync({
        stdin: { contents: canarySource, resolveDir: this.folder },
        outfile,
        external,
        bundle: true,
        platform: 'node',
        format: 'esm',
        keepNames: true,
        minifyWhitespace: true,
        lineLimit: 500,
        banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
      });
    return this.write(name, [`import { start } from './${canaryBundle}';`, `await start('${name}');`]);
  }

  /**
   * Returns the path of a module for `--import`, with which a launcher runs the release instead of its service. The
   * values cannot name another program for every service, and would give that program another version number.
   */
  writeReplacement(release: Release): string {
    const stable = release.service === 'order' ? '/recorded.mjs' : `/services/${release.service}/main.js`;
    const path = join(this.folder, `${release.name}.replacement.mjs`);
    const source = `
      import processes from 'node:child_process';
      import { syncBuiltinESMExports } from 'node:module';
      const { spawn } = processes;
      const replace = (word) => (word.endsWith('${stable}') ? ${JSON.stringify(this.writeCanary(release))} : word);
      processes.spawn = (command, args, options) => spawn(command, args.map(replace), options);
      syncBuiltinESMExports();`;
    writeFileSync(path, source);
    return path;
  }

  /** Returns the path of a copy of the experiment `watch` with another number of requests a second. */
  writeWatch(rate: number): string {
    const path = join(this.folder, 'watch.yaml');
    const shipped = readFileSync(join(this.checkout, 'experiments/watch.yaml'), 'utf8');
    writeFileSync(path, shipped.replace(/\brate: \d+/, `rate: ${rate}`));
    return path;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  private write(name: string, lines: readonly string[]): string {
    const path = join(this.folder, `${name}.mjs`);
    const recording = [
      "import { recordRequests } from './record-requests.js';",
      `recordRequests(${JSON.stringify(this.requestsFile)});`,
    ];
    writeFileSync(path, [...recording, ...lines].join('\n'));
    return path;
  }
}
