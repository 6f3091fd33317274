/**
 * While the file `restoring` is on its volume, postgres-server.sh starts no server, also after a restart of its container.
 * So a restore that is killed leaves a closed shop, and never a shop that sells from a mix of old and restored data.
 */
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { bash, type Dialogue } from '../shell.js';
import type { ContainerServer } from './container-shop.js';

/** Kubernetes delays the restart of a container by up to five minutes. */
export const patience = { timeoutMs: 420_000, intervalMs: 500 };

const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

export const containerRuns = ({ shell }: ContainerServer): Promise<boolean> => succeeds(shell.run(['true']));

/** Each volume can have a part of a set, so every container must run, even if its server cannot. */
export async function awaitContainer(server: ContainerServer, onWait: (text: string) => void): Promise<void> {
  const { name, start } = server;
  await start?.();
  const runs = async (): Promise<boolean> => {
    if (await containerRuns(server)) return true;
    onWait(`waiting for the container of ${name}`);
    return false;
  };
  if (!(await waitFor(runs, { ...patience, intervalMs: 2_000 })))
    throw new Failure(`The container of ${name} does not run.`);
}

/** Returns when the server has stopped. The script has the lock whenever it is past its wait for a restore. */
export async function hold({ name, shell, volume, restart }: ContainerServer): Promise<void> {
  const look = bash('touch "$1/restoring"; sync "$1"; flock -n "$1/lock" echo held || echo running', volume);
  let isRestarted = false;
  const isHeld = async (): Promise<boolean> => {
    const state = await shell.run(look).catch(() => 'restarting');
    if (state === 'running' && !isRestarted) isRestarted = await succeeds(restart());
    return state === 'held';
  };
  if (!(await waitFor(isHeld, patience))) throw new Failure(`${name} does not stop.`);
}

export async function isHeld({ shell, volume }: ContainerServer): Promise<boolean> {
  return (await shell.run(bash('[ ! -e "$1/restoring" ] || echo held', volume))) === 'held';
}

export async function release({ name, shell, volume }: ContainerServer): Promise<void> {
  const remove = (): Promise<boolean> => succeeds(shell.run(['rm', '-f', `${volume}/restoring`]));
  if (!(await waitFor(remove, patience))) throw new Failure(`The container of ${name} does not run.`);
}

/** Waits briefly, because the container needs a moment to notice that an earlier restore was killed. */
const takeLock = `
  read -r
  exec 9>"$1/restore.lock"
  if flock -w 5 9; then echo locked; else echo busy; fi
  read -r`;

/**
 * Excludes a second restore, until the dialogue is closed, this process ends, or the container restarts.
 * @throws Failure if another restore has the lock
 */
export async function lockForRestore({ name, shell, volume }: ContainerServer): Promise<Dialogue> {
  const lock = shell.talk(bash(takeLock, volume));
  if ((await lock.ask('')).includes('locked')) return lock;
  await lock.close();
  throw new Failure(
    `Another \`restore\` runs on this shop. Wait for its end. If it has lost its connection, restart the container of ${name}.`,
  );
}
