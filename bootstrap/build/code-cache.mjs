// Runs a bundled program with V8's code cache: the bytecode of an earlier start, which saves parsing and compiling.
// The cache is only a shortcut. If it is missing, stale, damaged or cannot be written, the program compiles as usual.

import { codeCacheFolder } from '../shared/user-folders.mjs';
import '../shared/work-arounds.mjs';

// An import of a built-in module also loads all that the module would load on demand, such as the streams of node:fs.
// Each process of the shop and each command would pay for that at its start.
const { isAscii } = process.getBuiltinModule('node:buffer');
const { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } =
  process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { join } = process.getBuiltinModule('node:path');
const { fileURLToPath } = process.getBuiltinModule('node:url');
const { setFlagsFromString } = process.getBuiltinModule('node:v8');
const { Script } = process.getBuiltinModule('node:vm');
const { crc32 } = process.getBuiltinModule('node:zlib');

const CHECKSUM_BYTES = 4;
/** Writing a cache takes less than a second. A temporary file older than this was left by a killed process. */
const MAX_WRITE_MS = 60_000;

/** The script that this process has compiled without a usable cache, until its cache is written. */
let unsaved;

/**
 * Runs one program of a script that bundle.mjs has made.
 * @param {ImportMeta} importMeta of the program's entry file
 * @param {string} scriptPath relative to that file
 * @param {string} name of the program
 * @returns {Promise<object>} the exports of the program
 */
export async function runBundled(importMeta, scriptPath, name) {
  resetHeapFlags();
  const url = new URL(scriptPath, importMeta.url);
  const require = createRequire(url);
  // Node applies source maps only to what its own loaders have loaded.
  const runScript = process.sourceMapsEnabled ? require(fileURLToPath(url)) : compile(url, name);
  const programs = {};
  runScript(programs, require, importMeta, (specifier) => import(specifier));
  const exports = await programs[name]();
  if (unsaved !== undefined) await exports?.loadAll?.();
  // A service is ready by now. After a failed start, the cache would lack most functions.
  if (!process.exitCode) saveCodeCache();
  return exports;
}

/**
 * V8 accepts cached bytecode only under the flags with which it was made, also that of Node's own modules. These
 * flags have done their work when the heap was created: its limits stay.
 */
function resetHeapFlags() {
  for (const flag of ['--max-old-space-size', '--max-semi-space-size', '--initial-old-space-size'])
    if (process.execArgv.some((given) => given.startsWith(flag))) setFlagsFromString(`${flag}=0`);
}

export const cachePathOf = (name) => join(codeCacheFolder, `${name.replaceAll('/', '-')}.bin`);

function compile(url, name) {
  const source = readFileSync(url);
  const key = crc32(source, crc32(describeRuntime()));
  const path = cachePathOf(name);
  const ownCache = readCache(path, key);
  const cachedData = ownCache ?? borrowCache(key);
  // Node keeps a long Latin-1 text outside of the heap, where it neither counts for the limit nor causes collections.
  const text = source.toString(isAscii(source) ? 'latin1' : 'utf8');
  const script = new Script(text, { filename: url.href, cachedData });
  // V8 rejects a cache that was created with other V8 flags. A rejected cache is rewritten, like a missing cache.
  if (ownCache === undefined || script.cachedDataRejected) unsaved = { script, path, key };
  return script.runInThisContext();
}

/**
 * Identifies this build of Node. V8's own check of the version misses the patches of Node and of distributions:
 * one patch release has accepted the bytecode of another, and then crashed (https://github.com/nodejs/node/issues/62781).
 */
function describeRuntime() {
  // A distribution can patch Node without changing its version, so the result includes the size and modification time
  // of the Node executable. The executable is missing if an upgrade has removed it while this process runs.
  const program = statSync(process.execPath, { throwIfNoEntry: false });
  const build = [program?.size, Math.floor(program?.mtimeMs / 1_000)];
  return [process.version, process.versions.v8, process.platform, process.arch, ...build].join(' ');
}

/**
 * Returns the cached bytecode, or undefined if it is missing, stale or damaged. A cache file begins with one checksum
 * that covers the Node build, the source and the bytecode. V8 itself compares only the length of the source, and would
 * crash on damaged bytecode. Each program has a single cache file, so a new cache overwrites the stale cache.
 */
function readCache(path, key) {
  try {
    const file = readFileSync(path);
    const bytecode = file.subarray(CHECKSUM_BYTES);
    return file.readUInt32BE() === crc32(bytecode, key) ? bytecode : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the bytecode that another program of the same script has cached, if any. The services run mostly the same
 * functions at their start.
 * @param {number} key
 */
function borrowCache(key) {
  try {
    for (const name of readdirSync(codeCacheFolder).filter((file) => file.endsWith('.bin'))) {
      const bytecode = readCache(join(codeCacheFolder, name), key);
      if (bytecode !== undefined) return bytecode;
    }
  } catch {
    // No program has written a cache yet.
  }
  return undefined;
}

/** Writes the bytecode of all functions that have run so far, unless this process has started from the cache. */
export function saveCodeCache() {
  if (unsaved === undefined) return;
  const { script, path, key } = unsaved;
  unsaved = undefined;
  // Instances of a service write at the same time, so each writes a file of its own, and renames it.
  const ownPath = `${path}.${process.pid}`;
  let isCreated = false;
  try {
    mkdirSync(codeCacheFolder, { recursive: true });
    // Fails in a read-only folder, before the time for the bytecode is spent.
    writeFileSync(ownPath, '');
    isCreated = true;
    const bytecode = script.createCachedData();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32BE(crc32(bytecode, key));
    writeFileSync(ownPath, Buffer.concat([checksum, bytecode]));
    renameSync(ownPath, path);
    removeAbandonedFiles();
  } catch {
    if (isCreated) rmSync(ownPath, { force: true });
  }
}

/** Removes the temporary files of processes that were killed while they wrote their cache. */
function removeAbandonedFiles() {
  for (const name of readdirSync(codeCacheFolder).filter((file) => /\.bin\.\d+$/.test(file))) {
    const path = join(codeCacheFolder, name);
    if (Date.now() - statSync(path).mtimeMs > MAX_WRITE_MS) rmSync(path, { force: true });
  }
}
