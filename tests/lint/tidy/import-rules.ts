import { type Import, importsOf } from './imports.js';
import { type Finding, isTest, type SourceFile, type TextFile } from './sources.js';

/**
 * The last column of the tables in packages/README.md and tools/README.md, by the folder or module of each row. `NAME` in
 * a row stands for any folder, and in its last column for that same folder.
 */
export type ImportRules = ReadonlyMap<string, readonly string[]>;

export function readImportRules(files: TextFile[]): ImportRules {
  const rules = new Map<string, string[]>();
  for (const top of ['packages', 'tools']) {
    const readme = files.find(({ path }) => path === `${top}/README.md`)?.text ?? '';
    for (const [, name, allowed = ''] of readme.matchAll(/^\| \[([^\]]+)\].*\|([^|]*)\|$/gm))
      rules.set(`${top}/${name}`, allowed.match(/\w[^,]*\w/g) ?? []);
  }
  return rules;
}

export function importFindings(sources: SourceFile[], rules: ImportRules): Finding[] {
  return sources.flatMap((source) =>
    importsOf(source).flatMap((imported) => {
      const message = judgeImport(source.path, imported, rules);
      return message === undefined ? [] : [{ path: source.path, line: imported.line, message }];
    }),
  );
}

/** `packages/cache`, `services/order`, `bootstrap` */
const packageOf = (file: string): string =>
  /^(?:packages|tools|services|examples)\/[^/]+|^[^/]+/.exec(file)?.[0] ?? '';

function judgeImport(
  file: string,
  { specifier, target, isType }: Import,
  rules: ImportRules,
): string | undefined {
  if (target === undefined) return isType ? undefined : judgeForeignImport(file, specifier);
  if (/^(tests|bench)\//.test(file)) return undefined;
  if (isTest(file) && target.startsWith('tests/')) return undefined;
  // The bootstrap loads the build after it has made it, and starts the tests.
  if (file.startsWith('bootstrap/') && /^(dist|tests)\//.test(target)) return undefined;
  // A folder with a row of its own has stricter rules than its package.
  const { unit, allowed } = findRow(file, rules);
  if (target.startsWith(`${unit}/`)) return undefined;
  if (specifier.startsWith('.') && packageOf(file) !== packageOf(target))
    return `reaches into ${packageOf(target)} by a relative path; use its #alias`;
  if (/^(services|examples)\//.test(file)) return judgeServiceImport(file, target);
  const targetName = target.replace(/^(packages|tools)\/|\.js$/g, '');
  const isAllowed = allowed
    .map((name) => (isType ? name.replace('types of ', '') : name))
    .map((name) => (isTest(file) ? name.replace(' in tests', '') : name))
    .some((name) => `${targetName}/`.startsWith(`${name}/`));
  if (isAllowed && !(unit.startsWith('packages/') && target.startsWith('tools/'))) return undefined;
  return `${unit} may not import ${packageOf(target)}; the README of its parent folder lists what it may import`;
}

/** Returns the folder or module of the last row that covers `file`, and the names that it may import. */
function findRow(file: string, rules: ImportRules): { unit: string; allowed: readonly string[] } {
  for (const [row, allowed] of [...rules].reverse()) {
    const [unit, name = ''] =
      new RegExp(`^${row.replace('NAME', '([^/]+)(?=/)')}(?=/|\\.ts$)`).exec(file) ?? [];
    if (unit !== undefined) return { unit, allowed: allowed.map((one) => one.replace('NAME', name)) };
  }
  return { unit: packageOf(file), allowed: [] };
}

/** The files of a lab that the console's page contains. */
const LAB_IN_BROWSER = /^tools\/labs\/[^/]+\/(?:view\/|simulation\/|texts\/|(?:scenario-)?texts\.ts$)/;

/** Judges the import of an npm package or of a module of Node. */
function judgeForeignImport(file: string, specifier: string): string | undefined {
  if (!LAB_IN_BROWSER.test(file) || isTest(file) || /^(?:preact|@preact)(?:\/|$)/.test(specifier))
    return undefined;
  return `runs in a browser, so it may import only the types of ${specifier}`;
}

function judgeServiceImport(file: string, target: string): string | undefined {
  if (/^(packages|generated)\//.test(target)) return undefined;
  const composesProcess =
    /^(services\/(monolith\/.*|[^/]+\/(main|app\.module))|examples\/.+\/(main|app\.module))\.ts$/.test(file);
  if (!composesProcess || !target.startsWith('services/'))
    return `a service may not import ${packageOf(target)}`;
  return target.endsWith('.module.js') ? undefined : "a process may import other services' *.module.js only";
}
