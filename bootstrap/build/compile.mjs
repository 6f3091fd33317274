import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { ScriptTarget } from 'typescript/ast';
import { API, ModuleKind } from 'typescript/sync';

import { hashFiles, listSources, readStamp, root } from '../shared/folders.mjs';
import { allEnded } from '../shared/run-command.mjs';

const MANIFEST = 'dist/.sources.json';
/** The time of one call of esbuild grows with the square of the number of its entry points. */
const BATCH_FILES = 100;
/** esbuild continues with other batches while this process translates the decorators of a batch. */
const PARALLEL_BATCHES = 6;

/** A decorator at the start of a line, of a parameter, or after `export`. */
const decoratorPattern = /(?:^|[(,]|\bexport)[ \t]*@[\w$.]+(?:[(<]|$)/m;

/**
 * Nest injects and validates by the types of parameters and properties. esbuild does not record them, so TypeScript
 * translates the few files that have decorators.
 * @param {API} compiler
 * @param {string} text of a TypeScript file
 * @param {string} path of that file
 * @returns {string | undefined} JavaScript with an inline source map, or undefined if esbuild can translate the file alone
 */
function translateDecorators(compiler, text, path) {
  if (!decoratorPattern.test(text)) return undefined;
  const compilerOptions = {
    target: ScriptTarget.ESNext,
    module: ModuleKind.ESNext,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    // Records `Database | undefined` as `Database` instead of `Object`.
    strictNullChecks: false,
    inlineSourceMap: true,
  };
  const result = compiler.transpileModule(text, { fileName: path, compilerOptions, reportDiagnostics: true });
  // esbuild reports an error of syntax with its place.
  return result.diagnostics?.length ? undefined : allowImportCycles(keepClassNames(result.outputText));
}

/**
 * esbuild would rename the class in `let Cats = class Cats` to `Cats2`. A class without a name gets the name of the variable
 * that it is assigned to. TypeScript adds the second variable, `Cats_1`, if the class refers to itself.
 */
const keepClassNames = (code) =>
  code.replaceAll(/\blet ([\w$]+) = (\1_\d+ = )?class \1(?= )/g, 'let $1; $2$1 = class');

/**
 * Classes that inject each other with `forwardRef` import each other, so one of them is not yet initialized when the
 * other records its type. `typeof` then throws in an ES module. Record `Object` instead, as in CommonJS.
 */
const allowImportCycles = (code) =>
  code.replaceAll(
    /(?<=typeof \(_\w+ = )typeof ([\w$]+) !== "undefined" && \1(?=\))/g,
    '(() => { try { return $1; } catch {} })()',
  );

/** The path in an `import` or `export … from` statement, or in a call of `import`, if the path is relative. */
const relativeImport =
  /(?<=(?:^(?:import|export|\})[^'"`\n]*\bfrom |^import |\bimport\()['"])\.\.?(?:\/[^'"\n]*)?(?=['"])/gm;

/**
 * Nest's generator writes `./cats.service` in a CommonJS project, but Node finds an ES module only by its whole name.
 * @param {string} text of a TypeScript file
 * @param {string} path of that file
 */
export function addImportEndings(text, path) {
  return text.replaceAll(relativeImport, (name, offset) => {
    if (/\.([cm]?js|json)$/.test(name)) return name;
    const exists = (ending) => existsSync(join(dirname(path), `${name}${ending}`));
    if (exists('.ts')) return `${name}.js`;
    if (exists('/index.ts')) return `${name.replace(/\/$/, '')}/index.js`;
    // A statement may name a file that is about to be written. A call without a file is probably part of a string.
    return text[offset - 2] === '(' ? name : `${name}.js`;
  });
}

const nestSources = (compiler) => ({
  name: 'nest-sources',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const text = addImportEndings(readFileSync(path, 'utf8'), path);
      const translated = translateDecorators(compiler, text, path);
      return { contents: translated ?? text, loader: translated === undefined ? 'ts' : 'js' };
    });
  },
});

/**
 * Translates every changed source file by itself into dist/. esbuild does not check types; `npm run lint` does.
 */
export async function compileSources() {
  const settings = hashFiles(['bootstrap/build/compile.mjs', 'package-lock.json']);
  const known = JSON.parse(readStamp(MANIFEST) || '{}');
  const sources = listSources();
  const hashes = Object.fromEntries(sources.map((path) => [path, hashFiles([path], settings)]));
  const isDone = (path) =>
    known[path] === hashes[path] && existsSync(join(root, 'dist', path.replace(/\.ts$/, '.js')));
  const done = new Set(sources.filter(isDone));
  // After an interruption or a syntax error, the next build repeats only the files that this build may have touched.
  if (done.size === 0) rmSync(join(root, MANIFEST), { force: true });
  else writeFileSync(join(root, MANIFEST), JSON.stringify(hashes, [...done]));
  const changed = sources.filter((path) => !done.has(path));
  // A child process, which ends with this function.
  using compiler = new API();
  const compileRest = async () => {
    while (changed.length > 0) await compileBatch(compiler, changed.splice(0, BATCH_FILES));
  };
  await allEnded(Array.from({ length: PARALLEL_BATCHES }, compileRest));
  writeFileSync(join(root, MANIFEST), JSON.stringify(hashes));
}

/**
 * @param {API} compiler
 * @param {string[]} entryPoints
 */
function compileBatch(compiler, entryPoints) {
  return build({
    absWorkingDir: root,
    entryPoints,
    outdir: 'dist',
    outbase: '.',
    format: 'esm',
    platform: 'node',
    target: 'node26',
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'silent',
    plugins: [nestSources(compiler)],
  });
}
