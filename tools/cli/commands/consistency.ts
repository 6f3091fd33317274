import type { Command } from 'commander';

import { addLabAlias } from './lab.js';

export function addConsistency(program: Command): void {
  addLabAlias(program, 'consistency', 'consistency');
}
