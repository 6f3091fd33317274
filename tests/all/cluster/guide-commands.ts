import { tmpdir } from 'node:os';
import path from 'node:path';
import { commandsOfManual } from '../../support/manual-commands.js';
import { namespace, run } from './commands.js';

export const backupFile = path.join(tmpdir(), `tristate-cluster-${process.pid}`, 'shop.backup');

/** Returns a command of the manual for the release in this namespace, with a temporary file as the backup. */
function adapt(command: readonly string[] = [], inNamespace: string): string[] {
  const replacements: Record<string, string> = {
    'shop/shop': `${inNamespace}/shop`,
    'shop.backup': backupFile,
  };
  return ['bootstrap/tristate.mjs', ...command.map((word) => replacements[word] ?? word)];
}

const [backup, restore] = commandsOfManual('backup.md', 'In Kubernetes');
const [move] = commandsOfManual('kubernetes.md', 'Move a release onto volumes');

export const restoreCommand = (inNamespace = namespace): string[] => [
  ...adapt(restore, inNamespace),
  '--yes',
];
export const moveCommand = (): string[] => adapt(move, namespace);

export const backUp = (inNamespace = namespace): Promise<string> =>
  run(process.execPath, ...adapt(backup, inNamespace));
export const restoreBackup = (inNamespace = namespace): Promise<string> =>
  run(process.execPath, ...restoreCommand(inNamespace));
