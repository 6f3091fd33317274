import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Creates an empty folder that the test does not have to delete. It lies in the folder of this Jest run, which
 * own-folder.ts deletes when the run ends, even after a crash. Delete large data yourself, to limit the use of the disk.
 */
export function newTempFolder(prefix = 'files-'): string {
  return mkdtempSync(join(tmpdir(), prefix));
}
