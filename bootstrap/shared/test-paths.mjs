import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';

import { root } from './folders.mjs';

/** The folders that releases had directly in tests/, by their present parent. */
const FORMER_FOLDERS = {
  'npm-test': 'engine|scenarios|smoke',
  lint: 'docs|tidy',
  support: 'customer|jest',
  system:
    'bad-releases|chart|crash|database|e2e|integration|load|mutations|processes|releases|simulation|stage-10',
};

/** Leads a path or pattern such as `tests/engine` to the folder's present place. @param {string} path */
function followMove(path) {
  for (const [parent, names] of Object.entries(FORMER_FOLDERS)) {
    const former = new RegExp(`(?<=^(\\./|dist/)?tests/)(?=(${names})(/|$))`);
    if (former.test(path)) return path.replace(former, `${parent}/`);
  }
  return path
    .replace(/(?<=^(\.\/|dist\/)?tests\/)systems\b/, 'system/other-machines')
    .replace(/(?<=^(\.\/|dist\/)?tests\/)all(?=\/?$|\/(main|units)\b)/, 'support/test-all');
}

/**
 * Jest runs in the root and selects sources. So this makes a source's path relative to the root, and maps a built test
 * to its source. Other arguments stay.
 * @param {string} argument
 */
export function toSourcePath(argument) {
  const moved = followMove(argument);
  const path = /\.[jt]s$/.test(moved) && existsSync(moved) ? relative(root, resolve(moved)) : moved;
  return path.replace(/^(?:dist\/)?(.*\.(?:test|spec)\\?\.)js(\$?)$/, '$1ts$2');
}

/** The options of Jest whose value people and editors pass as a separate word. */
const TAKES_VALUE =
  /^(-[ctw]|--(changedSince|collectCoverageFrom|config|coverage(Directory|Provider|Reporters)|maxWorkers|outputFile|reporters|selectProjects|testNamePattern|testTimeout))$/;

/** True if Jest's arguments select suites by their path. @param {string[]} args */
export function namesPath(args) {
  return args.some((arg, index) => !arg.startsWith('-') && !TAKES_VALUE.test(args[index - 1] ?? ''));
}

/** True if Jest's arguments select suites by git's changes, or by their project. @param {string[]} args */
export function selectsSuites(args) {
  return args.some((arg) =>
    /^(-o|--(only-?changed|changed.*|last-?commit|watch|select-?projects))(=|$)/i.test(arg),
  );
}
