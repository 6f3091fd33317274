import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

import { root } from './folders.mjs';

/**
 * Jest runs the build, so this maps a test's source path to its compiled path. Other arguments stay.
 * @param {string} argument a path, or a regular expression as editors pass it
 */
export function toBuiltTest(argument) {
  if (!/\.test\\?\.ts\$?$/.test(argument)) return argument;
  const source = resolve(argument.replaceAll(/\\|\$$/g, ''));
  const path = existsSync(source) ? join('dist', relative(root, source)) : argument;
  return path.replace(/ts(\$?)$/, 'js$1');
}

/** The options of Jest whose value people and editors pass as a separate word. */
const TAKES_VALUE =
  /^(-[ctw]|--(config|coverageDirectory|maxWorkers|outputFile|reporters|testNamePattern|testTimeout))$/;

/** True if Jest's arguments select suites by their path. @param {string[]} args */
export function namesPath(args) {
  return args.some((arg, index) => !arg.startsWith('-') && !TAKES_VALUE.test(args[index - 1] ?? ''));
}
