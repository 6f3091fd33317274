// A note of the files that the set-up has found up to date, so that the next command need not read and hash them.
// Like git's index, it compares their metadata. If it is missing or differs, the hashes decide.

import { root } from '../shared/folders.mjs';

// Not imported, for the reason in code-cache.mjs.
const { readFileSync, statSync, writeFileSync } = process.getBuiltinModule('node:fs');

const NOTE = `${root}/dist/.set-up-note.json`;
/** The coarsest time of a file system. A second change within this time may leave the same metadata. */
const MIN_AGE_MS = 2_000;
const SYSTEM = `${process.platform}-${process.arch}`;

/** @param {string} path @returns {number[]} the time of its last change, its size and its inode; empty if it is missing */
function readMetadata(path) {
  const found = statSync(`${root}/${path}`, { throwIfNoEntry: false });
  return found === undefined ? [] : [found.ctimeMs, found.size, found.ino];
}

/** @returns {boolean} true if no file or folder of the note has changed */
export function isNoteCurrent() {
  try {
    const { system, paths, metadata } = JSON.parse(readFileSync(NOTE, 'utf8'));
    return system === SYSTEM && paths.every((path, index) => isEqual(readMetadata(path), metadata[index]));
  } catch {
    return false;
  }
}

/** @param {number[]} one @param {number[]} other */
const isEqual = (one, other) => one[0] === other[0] && one[1] === other[1] && one[2] === other[2];

/**
 * Writes the note, unless a path has changed during the check or shortly before.
 * @param {string[]} paths the files that the check has read, and the folders in which a further file would matter
 * @param {number} checkedAtMs the wall clock at the start of the check
 */
export function writeNote(paths, checkedAtMs) {
  try {
    const metadata = paths.map(readMetadata);
    if (metadata.some(([changedAtMs]) => changedAtMs > checkedAtMs - MIN_AGE_MS)) return;
    writeFileSync(NOTE, JSON.stringify({ system: SYSTEM, paths, metadata }));
  } catch {
    // A read-only checkout works without the note.
  }
}
