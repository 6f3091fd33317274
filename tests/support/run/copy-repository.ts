import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { root } from '#bootstrap/shared/folders.mjs';

/** Other suites create and delete files in these folders, also during a copy. */
const changingFolders = ['chart', 'deploy', '.code-cache'].map((name) => path.join(root, 'dist', name));

/** Copies the working tree and its build into a folder whose sources a test may change. The packages are shared. */
export function copyRepository(copy: string): string {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', list, { cwd: root, encoding: 'utf8' }).split('\0');
  const present = files.filter((name) => name !== '' && existsSync(path.join(root, name)));
  // Times are kept, so that nothing looks as if it had to be built again.
  for (const file of [...present, 'generated', 'dist'])
    cpSync(path.join(root, file), path.join(copy, file), {
      recursive: true,
      preserveTimestamps: true,
      filter: (source) => !changingFolders.includes(source),
    });
  for (const folder of ['node_modules', 'tests/system/chart/tools/node_modules'])
    symlinkSync(path.join(root, folder), path.join(copy, folder));
  return copy;
}
