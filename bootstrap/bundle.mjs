import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { build } from 'esbuild';

import { listFiles, root } from './folders.mjs';
import { Failure } from './run-command.mjs';

/** Where the launcher finds the services. As deep as dist/packages/service-kit/*, which look for files from there. */
export const BUNDLES = 'dist/bundle/services';
const COMMAND_LINE = 'dist/bundle/cli';

/** Packages that Nest loads only where they are installed, and some that look for files beside their own. */
const EXTERNAL = [
  '#bootstrap/*',
  '@fastify/multipart',
  '@fastify/static',
  '@fastify/view',
  '@nestjs/microservices',
  '@nestjs/microservices/*',
  '@nestjs/platform-express',
  '@nestjs/websockets',
  '@nestjs/websockets/*',
  'class-transformer',
  'class-transformer/*',
  'class-validator',
  'node-pg-migrate',
  'pg-native',
  'swagger-ui-dist',
];

/** The main module of each service in dist/, by the name of its bundle. */
export function listServiceEntries() {
  // The console is a tool, but runs as a process beside the shop.
  const entries = { 'console/main': 'dist/tools/console/main.js' };
  for (const path of ['dist/services', 'dist/examples'].flatMap((folder) => listFiles(folder, 'main.js'))) {
    const name = path.split(/[/\\]/)[2];
    if (entries[`${name}/main`] !== undefined)
      throw new Failure(
        `Two programs have the name ${name}: ${entries[`${name}/main`]} and ${path}. Rename one.`,
      );
    entries[`${name}/main`] = path;
  }
  return entries;
}

/**
 * Puts every service and the packages that it uses into a few files. A service consists of a thousand modules,
 * and on Node 20 loading them one by one takes more than half of the time in which eight processes start.
 */
export const bundleServices = () => bundle(listServiceEntries(), BUNDLES, 'shared/[hash]');

export const COMMAND_LINE_ENTRIES = {
  main: 'dist/tools/cli/main.js',
  'experiment-launcher': 'dist/tools/experiments/shop/launcher-process.js',
};

/** Does the same for the command line, which starts twice as fast. */
export const bundleCommandLine = () =>
  bundle(COMMAND_LINE_ENTRIES, COMMAND_LINE, '[hash]', [keepFileLocations]);

async function bundle(entryPoints, folder, chunkNames, plugins = []) {
  const next = `${folder}.next`;
  rmSync(join(root, next), { recursive: true, force: true });
  await build({
    absWorkingDir: root,
    entryPoints,
    outdir: next,
    chunkNames,
    plugins,
    bundle: true,
    splitting: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    // Nest distinguishes classes by their names.
    keepNames: folder === BUNDLES,
    // A third less to read and to compile at each start. Stack traces lead to the sources.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'none',
    sourcemap: true,
    sourcesContent: false,
    external: EXTERNAL,
    // CommonJS packages inside a bundle ask for Node's own modules with `require`. Node 20 lacks `navigator`: without it,
    // the client of PostgreSQL loads Node's `fetch` to find out where it runs.
    banner: {
      js: `import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);
        globalThis.navigator ??= { userAgent: 'Node.js' };`,
    },
    logLevel: 'silent',
  });
  if (folder === BUNDLES) nameOnlyClasses(next);
  rmSync(join(root, folder), { recursive: true, force: true });
  renameSync(join(root, next), join(root, folder));
}

/**
 * `keepNames` sets the name of every function each time when it is created. This made up 3 % of the CPU time of an
 * order. Most functions have their name already, and arrow functions need none.
 */
function nameOnlyClasses(folder) {
  const helper = '__name=(target,value)=>';
  const isNamed = "target.name===value||!Object.hasOwn(target,'prototype')";
  const path = listFiles(folder, '.js').find((file) =>
    readFileSync(join(root, file), 'utf8').includes(helper),
  );
  if (path === undefined) throw new Error('esbuild keeps names in another way: adapt this function');
  const text = readFileSync(join(root, path), 'utf8');
  writeFileSync(join(root, path), text.replace(helper, `${helper}${isNamed}?target:`));
}

/** Modules that look for files beside their own still find them: all files of this bundle are in one folder. */
const keepFileLocations = {
  name: 'keep-file-locations',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]dist[\\/].*\.js$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta')) return undefined;
      const location = posix.relative(COMMAND_LINE, relative(root, path).replaceAll('\\', '/'));
      const contents = text
        .replaceAll('import.meta.dirname', "locateModule(new URL('.', moduleUrl))")
        .replaceAll('import.meta.url', 'moduleUrl');
      return {
        contents: `import { fileURLToPath as locateModule } from 'node:url';
          const moduleUrl = new URL(${JSON.stringify(location)}, import.meta.url).href;
          ${contents}`,
      };
    });
  },
};
