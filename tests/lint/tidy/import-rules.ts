import { type Import, importsOf } from './imports.js';
import { type Finding, isTest, type SourceFile, type TextFile } from './sources.js';

/** The last column of the tables in packages/README.md and tools/README.md, by the folder of each row. */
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
  if (target === undefined || /^(tests|bench)\//.test(file)) return undefined;
  if (isTest(file) && target.startsWith('tests/')) return undefined;
  // The bootstrap loads the build after it has made it, and starts the tests.
  if (file.startsWith('bootstrap/') && /^(dist|tests)\//.test(target)) return undefined;
  // A folder with a row of its own has stricter rules than its package.
  const unit = [...rules.keys()].findLast((folder) => file.startsWith(`${folder}/`)) ?? packageOf(file);
  if (target.startsWith(`${unit}/`)) return undefined;
  if (specifier.startsWith('.') && packageOf(file) !== packageOf(target))
    return `reaches into ${packageOf(target)} by a relative path; use its #alias`;
  if (/^(services|examples)\//.test(file)) return judgeServiceImport(file, target);
  const targetName = target.replace(/^(packages|tools)\/|\.js$/g, '');
  const isAllowed = (rules.get(unit) ?? [])
    .map((name) => (isType ? name.replace('types of ', '') : name))
    .some((name) => `${targetName}/`.startsWith(`${name}/`));
  if (isAllowed && !(unit.startsWith('packages/') && target.startsWith('tools/'))) return undefined;
  return `${unit} may not import ${packageOf(target)}; the README of its parent folder lists what it may import`;
}

function judgeServiceImport(file: string, target: string): string | undefined {
  if (/^(packages|generated)\//.test(target)) return undefined;
  const composesProcess = /^(services\/(monolith\/.*|[^/]+\/main)|examples\/.+\/main)\.ts$/.test(file);
  if (!composesProcess || !target.startsWith('services/'))
    return `a service may not import ${packageOf(target)}`;
  return target.endsWith('.module.js') ? undefined : "a process may import other services' *.module.js only";
}
