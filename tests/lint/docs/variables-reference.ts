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
  const ofProcesses = new Map(code.filter(({ text }) => /\bz\.object\(/.test(text)).flatMap(schemaDefaults));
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

/** The variables in the zod schemas of a file, with their defaults. */
function schemaDefaults({ path, text }) {
  const found = [];
  if (!text.includes('TRISTATE_')) return found;
  walk(parseSource(path, text), (node) => {
    if (!ts.isPropertyAssignment(node) || !node.name.getText().startsWith('TRISTATE_')) return;
    if (!ts.isCallExpression(node.parent.parent) || node.parent.parent.expression.getText() !== 'z.object')
      return;
    const [, value = ''] =
      /\.(?:default|prefault)\('?(true|false|[\d._]+|(?<=')[^']+)'?\)$/.exec(node.initializer.getText()) ??
      [];
    const spelled = { true: 'on', false: 'off' }[value] ?? value.replaceAll(/(?<=\d)_/g, '');
    found.push([node.name.getText(), spelled && `\`${spelled}\``]);
  });
  return found;
}
