import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { builtinModules, isBuiltin } from 'node:module';
import { dirname, join, posix, relative } from 'node:path';
import { build } from 'esbuild';

import { hashFiles, readStamp, root } from '../shared/folders.mjs';
import { withImports } from './imports.mjs';
import { isBundled, listMainModules } from './programs.mjs';
import { Failure } from '../shared/run-command.mjs';

/** Where the launcher finds the services. As deep as dist/packages/service-kit/*, which look for files from there. */
export const BUNDLES = 'dist/bundle/services';
const COMMAND_LINE = 'dist/bundle/cli';
const SERVE = 'dist/packages/service-kit/process/serve.js';

/** Packages that Nest loads only where they are installed, and some that look for files beside their own. */
const EXTERNAL = [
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
  'swagger-ui-dist',
];

/** The main module of each service in dist/, by the name of its bundle. */
export function listServiceEntries() {
  // The console is a tool, but runs as a process beside the shop.
  const entries = { 'console/main': 'dist/tools/console/main.js' };
  for (const path of listMainModules()) {
    const name = path.split(/[/\\]/).at(-2);
    if (entries[`${name}/main`] !== undefined)
      throw new Failure(
        `Two programs have the name ${name}: ${entries[`${name}/main`]} and ${path}. Rename one.`,
      );
    entries[`${name}/main`] = path;
  }
  return entries;
}

/**
 * Puts each of the shop's own programs and the packages that it uses into one script. A service consists of a thousand modules,
 * and loading them one by one takes much of the time in which a process starts.
 *
 * The services that run on Nest have most of their code in common, and share a script. Each other program has its own,
 * because a process keeps the whole text of its script in memory.
 * An added program gets only an entry file, and runs from its modules.
 * @param {Record<string, string>} [entries] as from `listServiceEntries`
 * @param {string} [folder] as deep as `BUNDLES`
 * @param {(main: string) => boolean} [shouldBundle]
 */
export function bundleServices(entries = listServiceEntries(), folder = BUNDLES, shouldBundle = isBundled) {
  const scripts = {};
  const unbundled = Object.entries(entries).filter(([, entry]) => !shouldBundle(entry));
  for (const [name, entry] of Object.entries(entries).filter(([, one]) => shouldBundle(one))) {
    // `evolve` imports the services' modules, so a script of its own would be bundled again after each edit of a service.
    const isShared = name === 'evolve/main' || withImports([entry]).includes(SERVE);
    const script = isShared ? 'shared/services' : name;
    scripts[script] = { ...scripts[script], [name]: entry };
  }
  return bundle(folder, scripts, {
    // Nest distinguishes classes by their names.
    keepNames: true,
    unbundled,
    plugins: [keepFileLocations(/[\\/]bootstrap[\\/]\w+[\\/][\w-]+\.mjs$/, `${folder}/any`)],
  });
}

export const COMMAND_LINE_ENTRIES = {
  main: 'dist/tools/cli/main.js',
  'experiment-launcher': 'dist/tools/experiments/shop/launcher-process.js',
};

/** Does the same for the command line, which starts twice as fast. */
export function bundleCommandLine() {
  const plugins = [
    keepFileLocations(/[\\/](dist[\\/].*\.js|bootstrap[\\/]\w+[\\/][\w-]+\.mjs)$/, COMMAND_LINE),
  ];
  return bundle(COMMAND_LINE, { main: COMMAND_LINE_ENTRIES }, { plugins });
}

/** @param scripts for each script its programs: their main modules, by the names of their entry files */
async function bundle(folder, scripts, { unbundled = [], ...options }) {
  const next = `${folder}.next`;
  rmSync(join(root, next), { recursive: true, force: true });
  await Promise.all(
    Object.entries(scripts).map(async ([script, programs]) => {
      const scriptPath = `${next}/${script}.cjs`;
      const inputs = [
        ...Object.values(programs),
        'bootstrap/build/bundle.mjs',
        'package.json',
        'package-lock.json',
      ];
      const stamp = hashFiles(withImports(inputs));
      const former = `${folder}/${script}.cjs`;
      if (readStamp(`${former}.stamp`) === stamp && existsSync(join(root, former)))
        for (const ending of ['', '.map'])
          cpSync(join(root, former + ending), join(root, scriptPath + ending));
      else {
        await writeScript(scriptPath, programs, options);
        const text = readFileSync(join(root, scriptPath), 'utf8');
        writeFileSync(join(root, scriptPath), toAscii(nameOnlyClasses(text)));
      }
      writeFileSync(join(root, `${scriptPath}.stamp`), stamp);
      for (const [name, main] of Object.entries(programs))
        writeEntry(`${next}/${name}.js`, { name, main, scriptPath });
    }),
  );
  for (const [name, main] of unbundled) writeEntry(`${next}/${name}.js`, { name, main });
  rmSync(join(root, folder), { recursive: true, force: true });
  renameSync(join(root, next), join(root, folder));
}

/**
 * Node can cache the bytecode of a script with all functions that have run, but not that of an ES module.
 * So the script is one function, which code-cache.mjs calls. It runs only the modules of the program that is asked for.
 */
function writeScript(outfile, programs, { keepNames, plugins }) {
  const contents = Object.entries(programs)
    .map(([name, main]) => `bundledPrograms[${JSON.stringify(name)}] = () => import('./${main}');`)
    .join('\n');
  return build({
    absWorkingDir: root,
    stdin: { contents, resolveDir: root },
    outfile,
    plugins: [...plugins, loadExternals, omitLocales],
    bundle: true,
    platform: 'node',
    // The only format in which a main module may use `await`.
    format: 'esm',
    target: 'node26',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': 'entryImportMeta' },
    keepNames,
    // A third less to read and to compile at each start. Stack traces lead to the sources.
    minifyWhitespace: true,
    minifySyntax: true,
    // Node prints the whole line of an uncaught error.
    lineLimit: 500,
    legalComments: 'none',
    sourcemap: true,
    sourcesContent: false,
    // The function is the value of the script, and the export of the same file as a CommonJS module.
    banner: {
      js: `(typeof module === 'object' ? module : {}).exports =
        (function (bundledPrograms, require, entryImportMeta, importExternal) {
        'use strict';`,
    },
    footer: { js: '});' },
    logLevel: 'silent',
  });
}

/** The file that Node runs. Its hash of the program's modules tells `npm run dev` which services have changed. */
function writeEntry(path, { name, main, scriptPath }) {
  const from = (target) => JSON.stringify(`./${posix.relative(posix.dirname(path), target)}`);
  mkdirSync(dirname(join(root, path)), { recursive: true });
  const code =
    scriptPath === undefined
      ? `import '#bootstrap/shared/work-arounds.mjs';\nimport ${from(main)};`
      : `import { runBundled } from '#bootstrap/build/code-cache.mjs';
export const { main } = await runBundled(import.meta, ${from(scriptPath)}, ${JSON.stringify(name)});`;
  writeFileSync(join(root, path), `// ${hashFiles(withImports([main]))}\n${code}\n`);
}

/**
 * `keepNames` sets the name of every function each time when it is created. This made up 3 % of the CPU time of an
 * order. Most functions have their name already, and arrow functions need none.
 */
function nameOnlyClasses(text) {
  if (!text.includes('__name=')) return text;
  const helper = /__name=\s*\(\s*(target\d*),\s*(value\d*)\)\s*=>/;
  const isNamed = "!Object.hasOwn($1,'prototype')||$1.name===$2";
  if (!helper.test(text)) throw new Error('esbuild keeps names in another way: adapt this function');
  return text.replace(helper, `$&${isNamed}?$1:`);
}

/**
 * Escapes the characters that esbuild leaves in regular expressions and tagged templates. With a single one of them, V8
 * keeps the whole script in two bytes for each character. In `String.raw`, an escape would change the value.
 */
function toAscii(text) {
  if (/\.raw`[^`]*\P{ASCII}/u.test(text)) return text;
  const escape = (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replaceAll(/[\u0080-\uffff]/g, escape);
}

/** A script cannot import. It gets Node's own modules and the external packages through its two parameters. */
const loadExternals = {
  name: 'load-externals',
  setup({ onResolve, onLoad }) {
    const isExternal = (path) =>
      isBuiltin(path) || EXTERNAL.some((name) => path === name || path.startsWith(`${name}/`));
    // Each match is a call from esbuild's process to this process.
    const filter = new RegExp(`^(node:|(${[...builtinModules, ...EXTERNAL].join('|')})(/|$))`);
    onResolve({ filter }, ({ path, kind }) => {
      if (!isExternal(path)) return undefined;
      if (kind === 'import-statement') return { path, namespace: 'required' };
      return kind === 'dynamic-import' ? { path, namespace: 'imported' } : { path, external: true };
    });
    onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
    // `import()` of a module that exports `then` resolves to the value of this `then`.
    onLoad({ filter: /./, namespace: 'imported' }, ({ path }) => ({
      contents: `export const then = (...handlers) => importExternal(${JSON.stringify(path)}).then(...handlers);`,
    }));
  },
};

/** esbuild cannot drop unused members of zod's namespace, and each process would keep all languages in memory. */
const omitLocales = {
  name: 'omit-locales',
  setup({ onLoad }) {
    onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: `export { default as en } from './en.js'; export { default as zhCN } from './zh-CN.js';`,
    }));
  },
};

/** These modules look for files beside their own, and still find them. In a bundle, `import.meta` is that of the entry. */
const keepFileLocations = (filter, entryFolder) => ({
  name: 'keep-file-locations',
  setup({ onLoad }) {
    onLoad({ filter }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta')) return undefined;
      const location = posix.relative(entryFolder, relative(root, path).replaceAll('\\', '/'));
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
});
