import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { root } from '../../system/chart/tools.js';
import { stopWhenOrphaned } from '../containers/engine.js';
import { run } from './commands.js';

/** Runs `work` with a copy of the working tree that it may edit. The copy has the build, and shares the packages. */
export async function inCheckoutCopy<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-checkout-'));
  const watcher = stopWhenOrphaned('rm', '-rf', folder);
  try {
    const listed = await run('git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
    const sources = listed.split('\0').filter((file) => file !== '' && existsSync(path.join(root, file)));
    for (const file of [...sources, 'dist', 'generated'])
      cpSync(path.join(root, file), path.join(folder, file), {
        recursive: true,
        filter: (source) => source !== path.join(root, 'dist/deploy'),
      });
    symlinkSync(path.join(root, 'node_modules'), path.join(folder, 'node_modules'));
    return await work(folder);
  } finally {
    watcher.kill('SIGKILL');
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Runs a line of the shell in `folder`. The output includes standard error. */
export function runLine(folder: string, line: string): Promise<{ exitCode: number; output: string }> {
  return run('bash', '-c', `exec 2>&1; cd "$0" || exit\n${line}`, folder).then(
    (output) => ({ exitCode: 0, output }),
    ({ code, stdout }: { code: number; stdout: string }) => ({ exitCode: code, output: stdout }),
  );
}
