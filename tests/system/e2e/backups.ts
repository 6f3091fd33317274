import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { interruptCommand } from '../../support/interrupt-command.js';
import { commandsOfManual } from '../../support/manual-commands.js';
import { cliPath, tristate } from './shop.js';

const [backupCommand, restoreCommand] = commandsOfManual('backup.md', 'Back up and restore');

function argumentsOf(command, shop, file, options) {
  const words = command.map((word) => (word === 'shop.backup' ? file : word));
  return [...words, '--state', shop.stateFolder, ...options];
}

export const backupArguments = (shop, file, ...options) => argumentsOf(backupCommand, shop, file, options);
export const restoreArguments = (shop, file, ...options) => argumentsOf(restoreCommand, shop, file, options);

async function resultOf(args) {
  const { exitCode, stdout, stderr } = await tristate(args);
  expect({ exitCode, ...(exitCode !== 0 && { stdout, stderr }) }).toEqual({ exitCode: 0 });
  return JSON.parse(stdout);
}

export const backUp = (shop, file) => resultOf(backupArguments(shop, file, '--json'));
export const restore = (shop, file) => resultOf(restoreArguments(shop, file, '--yes', '--json'));

export const interruptAt = (args, text, signal) => interruptCommand([cliPath, ...args], text, signal);

/** Makes a backup as the manual of 0.9.0 did. */
export async function copyStoppedShop({ stateFolder }, backup) {
  expect((await tristate(['down', '--state', stateFolder])).exitCode).toBe(0);
  execFileSync('cp', ['-a', stateFolder, backup]);
  const { dataFolder } = JSON.parse(readFileSync(join(backup, 'identity.json'), 'utf8'));
  if (dataFolder === undefined) return;
  rmSync(join(backup, 'data'), { recursive: true, force: true });
  execFileSync('cp', ['-a', dataFolder, join(backup, 'data')]);
}
