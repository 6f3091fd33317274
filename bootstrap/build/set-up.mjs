import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { alone } from '../shared/alone.mjs';
import {
  hashFiles,
  isCheckout,
  listFiles,
  listFolders,
  listSources,
  readStamp,
  root,
  SOURCE_FOLDERS,
} from '../shared/folders.mjs';
import { withImports } from './imports.mjs';
import { isNoteCurrent, writeNote } from './set-up-note.mjs';
import { findPackagesWork, PACKAGES_STAMP } from '../install/packages.mjs';
import { allEnded, Failure, runCommand } from '../shared/run-command.mjs';

const TYPES_STAMP = 'generated/.stamp';
const BUILD_STAMP = 'dist/.stamp';
const VALUES = 'charts/tristate/values.yaml';
const DECLARATIONS = 'generated/declarations.ts';

const GENERATOR = 'node_modules/ts-proto/package.json';
const TYPES_TEMPLATES = ['bootstrap/build/buf.gen.yaml', 'bootstrap/build/buf.gen.store.yaml'];

/**
 * Brings packages, generated types and the build up to date. A part that is up to date costs at most a hash of
 * its sources, and is reported only when `verbose`. With `buildsApart`, a child process builds: the compilers would stay in
 * the memory of this process. With `isPaced`, that child pauses while all cores are busy. With `isForShop`, the
 * packages for tests and lint may be missing afterwards.
 */
export async function setUp(progress, options = {}) {
  const { verbose = false, buildsApart = false, isPaced = false, isForShop = false } = options;
  if (!isCheckout) return requireBuild();
  const parts = [
    ['packages', () => findPackagesWork({ isForShop })],
    ['types from proto/', findTypesWork],
    ['build', buildsApart ? () => findBuilderWork(isPaced) : findBuildWork],
  ];
  // The note does not tell whether the packages for tests and lint are installed.
  const isNoted = isForShop && isNoteCurrent();
  const checkedAtMs = Date.now();
  for (const [title, findWork] of parts) {
    // Another process may have finished the work by the time that it is this one's turn.
    if (!isNoted && findWork()) await progress.step(title, (report) => alone(() => findWork()?.(report)));
    else if (verbose) progress.line(`✓ ${title}  up to date`);
  }
  // A part that had work has a new stamp, which prevents the note.
  if (isForShop && !isNoted) writeNote(listCheckedPaths(), checkedAtMs);
}

/** All that decides whether a part has work. */
const listCheckedPaths = () => [
  ...new Set([
    PACKAGES_STAMP,
    TYPES_STAMP,
    BUILD_STAMP,
    GENERATOR,
    ...typesInputs(),
    ...buildInputs(listSources()),
  ]),
  ...[...SOURCE_FOLDERS, 'proto', 'bootstrap', 'charts/tristate/stages'].flatMap(listFolders),
];

/**
 * Does the part of `setUp` that a program needs to start from its modules. The packages must be installed.
 * @param {import('../shared/progress.mjs').Progress} progress
 */
export async function compileOnly(progress) {
  if (findTypesWork()) await progress.step('types from proto/', () => alone(() => findTypesWork()?.()));
  await progress.step('compile', () => alone(() => compile(listSources())));
}

/** @param {string[]} sources */
async function compile(sources) {
  rmSync(join(root, BUILD_STAMP), { force: true });
  const { compileSources } = await import('./compile.mjs');
  await compileSources();
  removeLeftOvers(new Set(sources));
  writeProgramPaths();
}

/**
 * Does `setUp`, and installs the shop's servers at the same time. sudo asks for its password in a synchronous call, so
 * no other step can print over the prompt.
 * @param {import('../shared/progress.mjs').Progress} progress
 * @param {Parameters<typeof setUp>[1] & { stage?: number }} [options]
 */
export async function setUpWithServers(progress, options) {
  const { ensureSystemParts } = await import('../install/system-parts.mjs');
  await allEnded([ensureSystemParts(progress, undefined, options?.stage), setUp(progress, options)]);
}

/**
 * For a process that ends after its build, as esbuild then does too. esbuild is a third faster if it collects garbage only
 * near a limit. The bundles keep about 400 MiB alive, so at the lower limit the collector still takes a quarter of the time.
 */
export function deferBuildGarbageCollection() {
  const limitMiB = process.availableMemory() > 4 * 2 ** 30 ? 1_500 : 600;
  Object.assign(process.env, { GOGC: 'off', GOMEMLIMIT: `${limitMiB}MiB`, ...process.env });
}

/** An installation from git with `--ignore-scripts` has neither the sources nor the build. */
function requireBuild() {
  if (existsSync(join(root, 'dist/bundle'))) return;
  throw new Failure(
    'Tristate was installed without its build. Run `npm pack` in a checkout, and install that tarball.',
  );
}

const typesInputs = () => [
  ...listFiles('proto', '.proto'),
  ...TYPES_TEMPLATES,
  VALUES,
  'bootstrap/build/descriptors.mjs',
];

function findTypesWork() {
  const generator = JSON.parse(readFileSync(join(root, GENERATOR), 'utf8'));
  const wanted = hashFiles(typesInputs(), generator.version);
  if (readStamp(TYPES_STAMP) === wanted) return undefined;
  return async () => {
    // What is removed from proto/ goes from generated/ too; the rest is overwritten in place, for tsc --watch.
    const kept = new Set(
      listFiles('proto', '.proto').map((path) => path.slice('proto/'.length, -'.proto'.length)),
    );
    for (const path of listFiles('generated', '.ts')) {
      if (!kept.has(path.slice('generated/'.length, -'.ts'.length))) rmSync(join(root, path));
    }
    const generate = (template) => runCommand(findBuf(), ['generate', '--template', template], { cwd: root });
    await allEnded(TYPES_TEMPLATES.map(generate));
    (await import('./declarations.mjs')).writeDeclarations(VALUES, DECLARATIONS);
    (await import('./descriptors.mjs')).writeDescriptors(findBuf(), 'generated/descriptors.ts');
    writeFileSync(join(root, TYPES_STAMP), wanted);
  };
}

/** buf's own launcher needs an install script to have run; the platform's package needs none. */
function findBuf() {
  const arch = { arm64: process.platform === 'linux' ? 'aarch64' : 'arm64', arm: 'armv7' }[process.arch];
  const name = `@bufbuild/buf-${process.platform}-${arch ?? process.arch}`;
  const path = join(root, 'node_modules', name, 'bin', 'buf');
  if (!existsSync(path)) throw new Failure(`There is no ${name}: buf has no build for this system.`);
  return path;
}

function findBuilderWork(isPaced) {
  if (findBuildWork() === undefined) return undefined;
  return () => runCommand(process.execPath, ['bootstrap/build/builder.mjs'], { cwd: root, isPaced });
}

const buildInputs = (sources) => [
  ...sources,
  ...pageFiles(),
  ...chartFiles(),
  ...listFiles('bootstrap', '.mjs'),
  'tsconfig.json',
  'package.json',
  'package-lock.json',
];

export function findBuildWork() {
  const sources = listSources();
  const wanted = hashFiles(buildInputs(sources));
  if (readStamp(BUILD_STAMP) === wanted) return undefined;
  return async () => {
    await compile(sources);
    // The steps do not read each other's outputs. All of them end before an error releases the build's lock.
    await allEnded((await listBuildSteps()).map(makeIfChanged));
    writeFileSync(join(root, BUILD_STAMP), wanted);
  };
}

const pageFiles = () => [
  ...['.ts', '.tsx', '.css', '.html', '.svg', '.json'].flatMap((ending) =>
    listFiles('tools/console/page', ending),
  ),
  ...listFiles('tools/labs', '').filter((path) =>
    /\/(view|simulation|texts)\/|(texts|registry)\.ts$/.test(path),
  ),
  ...listFiles('tools/rendering', '.css'),
];

const chartFiles = () => [
  ...listFiles('charts/tristate/stages', '.yaml'),
  VALUES,
  'charts/tristate/values.schema.json',
];

/** Outputs that the build makes from the compiled sources, each with the files on which it depends. */
async function listBuildSteps() {
  const { COMMAND_LINE_ENTRIES, bundleCommandLine, bundleServices, listServiceEntries } =
    await import('./bundle.mjs');
  const { bundlePage } = await import('./page.mjs');
  // These scripts mostly load modules, which the optimizer only slows down.
  const runScript = (script) => () => runCommand(process.execPath, ['--no-opt', script], { cwd: root });
  const openApi = 'dist/services/monolith/write-openapi.js';
  const stagePlans = 'dist/tools/launcher/plan/write-stage-plans.js';
  return [
    { output: 'dist/openapi.json', inputs: [openApi, 'package.json'], make: runScript(openApi) },
    { output: 'dist/stage-plans.json', inputs: [stagePlans, ...chartFiles()], make: runScript(stagePlans) },
    {
      output: 'dist/bundle/services',
      inputs: ['bootstrap/build/bundle.mjs', ...Object.values(listServiceEntries())],
      make: bundleServices,
    },
    {
      output: 'dist/bundle/cli',
      inputs: ['bootstrap/build/bundle.mjs', ...Object.values(COMMAND_LINE_ENTRIES)],
      make: bundleCommandLine,
    },
    {
      output: 'dist/console',
      inputs: ['bootstrap/build/page.mjs', ...pageFiles()],
      make: bundlePage,
    },
  ];
}

/** Makes an output again if one of its inputs or their imports has changed. */
async function makeIfChanged({ output, inputs, make }) {
  const stamp = `dist/.stamp-${output.replaceAll(/\W/g, '-')}`;
  const wanted = hashFiles(withImports([...inputs, 'package-lock.json']));
  if (readStamp(stamp) === wanted && existsSync(join(root, output))) return;
  rmSync(join(root, stamp), { force: true });
  await make();
  writeFileSync(join(root, stamp), wanted);
}

/** Charts, Compose files and `tristate --kube` of every release start the load tester's programs by these paths. */
function writeProgramPaths() {
  for (const program of ['pod/main.js', 'pod/send-from-pod.js', 'traffic/main.js']) {
    const file = join(root, 'dist/packages/load', program);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `import '#load/${program}';\n`);
  }
}

/** The compiler leaves the output of a deleted source in place, where Jest would still run it. */
export function removeLeftOvers(sources) {
  for (const output of listFiles('dist', '.js')) {
    const source = output.slice('dist/'.length, -'.js'.length);
    if (sources.has(`${source}.ts`) || source.startsWith('bundle')) continue;
    for (const ending of ['.js', '.js.map']) rmSync(join(root, `dist/${source}${ending}`), { force: true });
  }
}
