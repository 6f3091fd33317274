import type { Command } from 'commander';

import { addLabAlias } from './lab.js';

export function addDrill(program: Command): void {
  const drill = program
    .command('drill')
    .description('run a lab that breaks a part of the shop and restores it, under its former name');
  addLabAlias(drill, 'rolling-restart', 'rolling-restart');
  addLabAlias(drill, 'failover', 'failover');
  addLabAlias(drill, 'store', 'store');
}
