import { OWN_POSTGRES } from '#bootstrap/install/find-postgres.mjs';
import { findInstaller } from '#bootstrap/install/installer.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';

/** How to open data that a major version of PostgreSQL has written which this machine does not have. */
export function explainOtherMajor(dataFolder: string, needed: number, installed: number | undefined): string {
  const system = findInstaller([
    { program: 'postgres', apt: `postgresql-${needed}`, brew: `postgresql@${needed}` },
  ]);
  const prefix = shellWord(`${OWN_POSTGRES}-${needed}`);
  return `The data in ${dataFolder} belongs to PostgreSQL ${needed}, and this machine has ${installed ?? 'none'}. The data is unchanged.
Install PostgreSQL ${needed} beside it, and repeat the command:

  ${system.shown}

Without root, use micromamba (a single file: https://mamba.readthedocs.io) or conda:

  micromamba create --yes --override-channels --channel conda-forge --prefix ${prefix} postgresql=${needed}

Until then, --state with a new folder starts a second shop.`;
}
