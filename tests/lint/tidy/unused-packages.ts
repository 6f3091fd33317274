import { importsOf } from './imports.js';
import type { Finding, SourceFile } from './sources.js';

/** Packages that no source imports, and what needs them. */
const USED_WITHOUT_IMPORT: Readonly<Record<string, string>> = {
  '@bufbuild/buf': 'the build runs it',
  '@fontsource-variable/inter': 'the build copies its font',
  '@types/node': 'the type check',
  '@types/pg': 'the type check',
  '@typescript/typescript6': 'a test gives it to openapi-typescript',
  'axe-core': 'tests load it into the browser',
  jest: 'npm test runs it',
  'openapi-fetch': 'a client that a test generates imports it',
  'openapi-typescript': 'a test runs it',
  oxfmt: 'npm run lint runs it',
  oxlint: 'npm run lint runs it',
  'oxlint-tsgolint': 'oxlint runs it',
  'swagger-ui-dist': 'services serve its files',
  'ts-proto': 'buf runs it',
};

/** @param names the dependencies in package.json */
export function unusedPackageFindings(sources: SourceFile[], names: readonly string[]): Finding[] {
  const specifiers = sources.flatMap(importsOf).map(({ specifier }) => `${specifier}/`);
  return names
    .filter((name) => !(name in USED_WITHOUT_IMPORT) && !specifiers.some((one) => one.startsWith(`${name}/`)))
    .map((name) => ({
      path: 'package.json',
      line: 1,
      message: `nothing imports ${name}; uninstall it, or name its use in tests/lint/tidy/unused-packages.ts`,
    }));
}
