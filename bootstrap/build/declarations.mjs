import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

import { root } from '../shared/folders.mjs';

/**
 * Copies the declarations of the built-in services from the chart's values into a module. They are the defaults of a
 * process without TRISTATE_SERVICES, and the image has no values.yaml.
 */
export function writeDeclarations(valuesFile, module) {
  const { services } = parse(readFileSync(join(root, valuesFile), 'utf8'));
  const declarations = Object.entries(services)
    .filter(([, { program }]) => program === undefined)
    .map(([name, { routes, calls, participant }]) => [name, { routes, calls, participant }]);
  const literal = JSON.stringify(Object.fromEntries(declarations), undefined, 2);
  writeFileSync(
    join(root, module),
    `// Generated from ${valuesFile}.\nexport const declared = ${literal};\n`,
  );
}
