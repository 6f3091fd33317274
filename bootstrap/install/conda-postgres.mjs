import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';

import { alone } from '../shared/alone.mjs';
import { listPostgres, OWN_POSTGRES, UNFINISHED_SUFFIX } from './find-postgres.mjs';
import { findProgram } from './find-program.mjs';
import { runCommand } from '../shared/run-command.mjs';

/** Major version of the container images. Many systems have an older one. */
const MAJOR = 18;

/** Installs the version of the containers if conda is there. Otherwise, the system's PostgreSQL is enough. */
export async function preferNewPostgres(progress) {
  const isHere = () => (listPostgres()[0]?.major ?? 0) >= MAJOR;
  const [conda] = ['micromamba', 'mamba', 'conda'].flatMap((name) => findProgram(name) ?? []);
  if (conda === undefined || isHere()) return;
  const options = ['--yes', '--quiet', '--override-channels', '--channel', 'conda-forge'];
  const marker = OWN_POSTGRES + UNFINISHED_SUFFIX;
  const install = async () => {
    if (existsSync(marker)) rmSync(OWN_POSTGRES, { recursive: true, force: true });
    mkdirSync(dirname(marker), { recursive: true });
    if (!existsSync(OWN_POSTGRES)) writeFileSync(marker, '');
    await runCommand(conda, ['create', ...options, '--prefix', OWN_POSTGRES, `postgresql=${MAJOR}`]);
    rmSync(marker, { force: true });
  };
  await alone(async () => {
    if (isHere()) return;
    await progress
      .step(`install PostgreSQL ${MAJOR} with ${basename(conda)}`, install)
      .catch(() => progress.line('The PostgreSQL of this system takes its place.'));
  }, OWN_POSTGRES);
}
