import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { watchSources } from '#bootstrap/watch/watch-sources.mjs';
import { repositoryRoot } from '#launcher/repository.js';

/** Deploys now, and after each change. Each run is a process of its own, so no mistake in the code can end the watch. */
export async function deployEachSave(args: readonly string[], valuesFiles: readonly string[]): Promise<void> {
  let child: ChildProcess | undefined;
  // Ctrl-C reaches the running deploy by itself.
  for (const signal of ['SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => {
      child?.kill(signal);
      process.kill(process.pid, signal);
    });
  const deploy = async (): Promise<void> => {
    const env = { INIT_CWD: process.cwd(), ...process.env };
    child = spawn(process.execPath, ['bootstrap/scripts/deploy.mjs', ...args], {
      cwd: repositoryRoot,
      env,
      stdio: 'inherit',
    });
    await once(child, 'exit');
    const outcome = child.exitCode === 0 ? '' : '✗ This deploy has failed. ';
    process.stdout.write(
      `\n${outcome}Watching for changes. Ctrl-C ends the watch, and the shop keeps running.\n\n`,
    );
  };
  const requestDeploy = await watchSources(deploy, { files: valuesFiles });
  requestDeploy();
}
