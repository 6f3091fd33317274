import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { API } from 'typescript/sync';

/** The source file of each module in the table of docs/reference/imports.md, by its import path. */
export function listPublicModules(root: string): Map<string, string> {
  const rows = readFileSync(join(root, 'docs/reference/imports.md'), 'utf8').match(/^\|.*/gm) ?? [];
  const paths = rows.flatMap((row) => row.match(/#[\w/-]+\.js/g) ?? []);
  return new Map(paths.map((path) => [path, join(root, 'packages', `${path.slice(1, -3)}.ts`)]));
}

/** The exports of the public modules, as `import PATH NAME`. */
export function readImports(root: string): string[] {
  const modules = listPublicModules(root);
  using compiler = new API();
  const program = compiler.createProgram([...modules.values()], { noResolve: true, noLib: true, types: [] });
  const { checker } = program.getProject();
  return [...modules].flatMap(([path, file]) => {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${path} is listed as public, and ${file} does not exist`);
    return checker.getExportsOfModule(module).map(({ name }) => `import ${path} ${name}`);
  });
}
