// Messages suggest commands as `npx tristate …`, which is right in a checkout. Elsewhere npx may not find this
// installation, and then fetches the unrelated npm package `tristate`. This module rewrites the output, so that it
// shows the command that runs this installation.

import { findProgram } from '../install/find-program.mjs';
import { isCheckout, root } from './folders.mjs';
import { shellWord } from './shell-word.mjs';

// Not imported, for the reason in code-cache.mjs.
const { realpathSync } = process.getBuiltinModule('node:fs');
const { delimiter, dirname, join } = process.getBuiltinModule('node:path');

/**
 * The command that runs this installation in the user's shell and working folder.
 * @returns {string | undefined} undefined if that command is `npx tristate`
 */
export function findOwnCommand() {
  if (isCheckout) return undefined;
  const program = realpathSync(join(root, 'bootstrap/tristate.mjs'));
  const findsProgram = (folders) => {
    const found = findProgram('tristate', folders);
    return found !== undefined && realpathSync(found) === program;
  };
  if (findsProgram(listProjectFolders())) return undefined;
  // npm adds its own folders to the PATH of a command that it runs. Ignore them, because the user's shell lacks them.
  const ofShell = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((one) => !one.endsWith('node_modules/.bin'));
  return findsProgram(ofShell) ? 'tristate' : `node ${shellWord(program)}`;
}

/** The folders in which npx looks for a project's command, the nearest first. */
function listProjectFolders() {
  const folders = [];
  try {
    for (let folder = process.cwd(); folder !== dirname(folder); folder = dirname(folder))
      folders.push(join(folder, 'node_modules/.bin'));
  } catch {
    // The working folder was deleted, so it belongs to no project.
  }
  return folders;
}

/** Replaces `npx tristate` in all text that this process prints from now on, if another command runs this installation. */
export function printOwnCommand() {
  const command = findOwnCommand();
  if (command === undefined) return;
  const replace = (text) => {
    const isJson = /^[{[]\s*["{]/.test(text);
    const written = isJson ? JSON.stringify(command).slice(1, -1) : command;
    return text.replaceAll(/\bnpx\s+tristate(?![\w-])/g, () => written);
  };
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream);
    stream.write = (chunk, ...rest) => write(typeof chunk === 'string' ? replace(chunk) : chunk, ...rest);
  }
}
