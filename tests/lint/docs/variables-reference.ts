import * as ts from 'typescript/ast';
import { isTest, parseSource, walk } from '../tidy/sources.js';

const VARIABLE = /\bTRISTATE_[A-Z_]*[A-Z]\b/g;

/** Rows of the variables that the source reads. Names and defaults come from the source, and meanings from `page`. */
export function variablesByReader(files, page) {
  const meanings = new Map(
    [...page.matchAll(/^\| `(TRISTATE_\w+)` \|[^|]*\| (.*?) ?\|$/gm)].map((row) => row.slice(1)),
  );
  const code = files.filter(
    ({ path }) => /^(packages|services|tools|bootstrap)\/.*\.(ts|mjs)$/.test(path) && !isTest(path),
  );
  const ofProcesses = new Map(
    schemaDefaults(
      code.filter(({ text }) => text.includes("from 'zod'") || text.includes('declareVariables(')),
    ),
  );
  const compose = files.find(({ path }) => path === 'docker-compose.yml').text;
  const ofCompose = new Map(
    [...compose.matchAll(/\$\{(TRISTATE_\w+):?-([^}]*)\}/g)].map(([, name, value]) => [
      name,
      value && `\`${value}\``,
    ]),
  );
  const others = code
    .flatMap(({ text }) => text.match(VARIABLE) ?? [])
    .filter((name) => !ofProcesses.has(name) && !ofCompose.has(name));
  const rowsOf = (defaults) =>
    [...defaults.keys()]
      .toSorted((one, other) => (one < other ? -1 : 1))
      .map((name) => [`\`${name}\``, defaults.get(name), meanings.get(name) ?? '']);
  return {
    'Command line and launcher': rowsOf(new Map(others.map((name) => [name, '']))),
    'Docker Compose': rowsOf(ofCompose),
    Processes: rowsOf(ofProcesses),
  };
}

/** The variables in the zod schemas of the files, with their defaults. Several variables can share a named schema. */
function schemaDefaults(files) {
  const named = new Map();
  const variables = [];
  for (const { path, text } of files.filter(
    ({ path, text }) => text.includes('TRISTATE_') || path.includes('config'),
  ))
    walk(parseSource(path, text), (node) => {
      if (ts.isVariableDeclaration(node) && /^z\s*\..*\.default\(/s.test(node.initializer?.getText() ?? ''))
        named.set(node.name.getText(), node.initializer.getText());
      if (!ts.isPropertyAssignment(node) || !node.name.getText().startsWith('TRISTATE_')) return;
      const owner = node.parent.parent;
      const ownerName = ts.isCallExpression(owner) ? owner.expression.getText() : owner.name?.getText();
      if (/^z\.object$|[vV]ariables$/.test(ownerName ?? '') && path.includes('config'))
        variables.push([node.name.getText(), node.initializer.getText()]);
    });
  return variables.map(([name, schema]) => {
    const [, value = ''] =
      /\.(?:default|prefault)\('?(true|false|[\d._]+|(?<=')[^']+)'?\)$/.exec(named.get(schema) ?? schema) ??
      [];
    const spelled = { true: 'on', false: 'off' }[value] ?? value.replaceAll(/(?<=\d)_/g, '');
    return [name, spelled && `\`${spelled}\``];
  });
}
