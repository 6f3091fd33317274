import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { BUILT_IN_PROGRAMS } from '#bootstrap/build/programs.mjs';
import { chineseTextFindings, recordedTextFindings } from './chinese-texts.js';
import { deadFileFindings } from './dead-files.js';
import { deletionFindings } from './deletion-rules.js';
import { commandFindings, linkFindings, tristateCommandsIn } from './document-rules.js';
import { importCycleFindings } from './import-cycles.js';
import { importLimitFindings, importLimits } from './import-limits.js';
import { importFindings, readImportRules } from './import-rules.js';
import { loadFindings } from './loaded-packages.js';
import { machineFindings } from './machine-rules.js';
import { nameFindings } from './name-rules.js';
import { type Finding, format, readTextFiles, sourcesAmong } from './sources.js';
import { styleScopeFindings } from './style-scope.js';
import { unusedPackageFindings } from './unused-packages.js';

/** Holds the repository against the rules of style that a machine can check; tests/lint/tidy/ tests the rules. */
describe('the repository is tidy', () => {
  const root = path.join(import.meta.dirname, '../../../..');
  const files = readTextFiles(root);
  const sources = sourcesAmong(files);
  const settings = files.filter((file) =>
    /^(?:package\.json|[\w.]+\.config\.js|docker-compose\.yml|Dockerfile)$/.test(file.path),
  );

  const expectNone = (findings: Finding[]): void => expect(findings.map(format)).toEqual([]);

  it('finds the sources', () => {
    expect(sources.map((source) => source.path)).toContain('tests/lint/tidy/repository.test.ts');
  });

  it('imports only what the READMEs allow', () =>
    expectNone(importFindings(sources, readImportRules(files))));
  it.each(['services', 'packages', 'tools'])('lists each entry of %s/ in its README', (top) => {
    const readme = readFileSync(path.join(root, top, 'README.md'), 'utf8');
    const entries = new Set(
      sources.flatMap((source) => new RegExp(`^${top}/([^/]+)/`).exec(source.path)?.[1] ?? []),
    );
    // A service that a user adds needs no edit of an existing file.
    const builtIn = top === 'services' ? BUILT_IN_PROGRAMS : [...entries];
    expect(builtIn.filter((entry) => !readme.includes(`| [${entry}](${entry}) |`))).toEqual([]);
  });
  it('has no import cycle between the parts of a package', () => expectNone(importCycleFindings(sources)));
  it.each([
    'tools/cli/all-commands.ts',
    'tools/console/main.ts',
    'services/store/main.ts',
    'services/front-door/main.ts',
  ])('starts %s without Nest', (entry) => expectNone(loadFindings(sources, entry, '@nestjs/common')));
  it('starts the command line tool without gRPC', () =>
    expectNone(loadFindings(sources, 'tools/cli/all-commands.ts', '@grpc/grpc-js')));
  it('starts the command line tool without foreign code', () =>
    expectNone(loadFindings(sources, 'tools/cli/all-commands.ts', 'koffi')));
  it.each(['core', 'sdk-trace'])('starts a service without @opentelemetry/%s', (name) =>
    expectNone(loadFindings(sources, 'services/monolith/main.ts', `@opentelemetry/${name}`)),
  );
  it.each(importLimits)('keeps the imports of $entry within $maxLines lines', (limit) =>
    expectNone([
      ...importLimitFindings(sources, limit),
      ...(limit.without ?? []).flatMap((name) => loadFindings(sources, limit.entry, name)),
    ]),
  );
  it('names files for their concepts, in kebab-case', () => expectNone(nameFindings(sources)));
  it('has a Chinese text for each message of the console', () =>
    expectNone([...chineseTextFindings(sources), ...recordedTextFindings(files)]));
  it('has no dead file', () => expectNone(deadFileFindings(sources, settings)));
  it('deletes databases and data folders only through the guard', () => expectNone(deletionFindings(files)));
  it('depends on no specific machine', () => expectNone(machineFindings(files)));
  it('styles each screen of the console separately', () => expectNone(styleScopeFindings(files)));
  it('has no dead link in its documents', () => expectNone(linkFindings(files)));

  const { scripts, dependencies, peerDependencies, devDependencies } = JSON.parse(
    readFileSync(path.join(root, 'package.json'), 'utf8'),
  ) as Record<'scripts' | 'dependencies' | 'peerDependencies' | 'devDependencies', object>;

  it('documents only commands that exist', () =>
    expectNone(commandFindings(files, Object.keys(scripts), tristateCommandsIn(sources))));
  it('has no unused dependency', () =>
    expectNone(
      unusedPackageFindings(
        sources,
        Object.keys({ ...dependencies, ...peerDependencies, ...devDependencies }),
      ),
    ));
});
