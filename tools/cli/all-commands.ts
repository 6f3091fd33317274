import type { Command } from 'commander';

import { addAside } from './commands/aside.js';
import { addBackup } from './commands/backup.js';
import { addCompare } from './commands/balance-compare.js';
import { addBalance } from './commands/balance.js';
import { addConsole } from './commands/console.js';
import { addDatabase } from './commands/database.js';
import { addDoctor } from './commands/doctor.js';
import { addDown } from './commands/down.js';
import { addEvolution } from './commands/evolution.js';
import { addEvolve } from './commands/evolve.js';
import { addFault } from './commands/fault.js';
import { addForward } from './commands/forward.js';
import { addLab } from './commands/lab.js';
import { addLoad } from './commands/load.js';
import { addMembers } from './commands/members.js';
import { addOrder } from './commands/order.js';
import { addProcess } from './commands/process.js';
import { addRelease } from './commands/release.js';
import { addMoveToVolumes, addRestore } from './commands/restore.js';
import { addRun } from './commands/run.js';
import { addSecrets } from './commands/secrets.js';
import { addSettings } from './commands/settings.js';
import { addStages } from './commands/stages.js';
import { addStatus } from './commands/status.js';
import { addStore } from './commands/store.js';
import { addTransaction } from './commands/transaction.js';
import { addTransfer } from './commands/transfer.js';
import { addUp } from './commands/up.js';
import { addVerify } from './commands/verify.js';
import { newProgramWith } from './program.js';

/** The commands, under their headings in `--help`. */
const commandGroups = {
  'Run the shop:': [addUp, addDown, addStatus, addConsole, addForward, addStages, addEvolve, addRelease],
  'Be a customer:': [addOrder, addTransfer],
  'Look inside:': [addVerify, addTransaction, addDatabase, addMembers, addStore],
  'Break and tune:': [
    addProcess,
    addFault,
    addSettings,
    (program: Command) => addCompare(addBalance(program)),
  ],
  'Measure and compare:': [addLoad, addLab, addRun, addEvolution],
  'Keep the data:': [addBackup, addRestore, addAside, addMoveToVolumes],
  'Set up:': [addDoctor, addSecrets],
};

export const newProgram = (): Command => newProgramWith(commandGroups);
