import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';
import { plannerOptions } from '#database/postgres/server-pool.js';
import { writeAction } from '#simulator/group/action.js';
import { Group } from '#simulator/group/group.js';
import { Agenda } from '#simulator/kernel/agenda.js';
import { expectGenerated } from '../../support/run/expect-generated.js';
import {
  importsFile,
  listedModules,
  listMissing,
  readExports,
  readListedExports,
  readReleasedExports,
  recordedExports,
} from './read-imports.js';
import { releases } from './read-surface.js';

/** 0.4.0, 0.5.0 and 0.6.0, of which every module is public. Later releases offer only what docs/reference/imports.md lists. */
const fullyPublic = ['0342a919', '97919d07', '0884aa92'];
const commits = releases.slice(releases.indexOf('0342a919'));

/** Evaluates an expression for each `path` in Node itself, because Jest has a resolver of its own. */
function mapInNode(paths, expression) {
  const program = `console.log(JSON.stringify(await Promise.all(process.argv.slice(1).map(async (path) => ${expression}))))`;
  return JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '--eval', program, ...paths], {
      encoding: 'utf8',
    }),
  );
}

/** The current source file of each import path that resolves. */
function findSources(paths) {
  const files = mapInNode(paths, 'import.meta.resolve(path)').map((url) =>
    relative('dist', fileURLToPath(url)).replace(/js$/, 'ts'),
  );
  return new Map(paths.map((path, index) => [path, files[index]]).filter(([, file]) => existsSync(file)));
}

it.each(commits)('has recorded the imports of the release %s', (commit) => {
  const earlier = recordedExports(commits.slice(0, commits.indexOf(commit)));
  const offered = fullyPublic.includes(commit) ? readReleasedExports(commit) : readListedExports(commit);
  expectGenerated(importsFile(commit), `${listMissing(offered, earlier).join('\n')}\n`);
});

it('finds the modules that a release lists, and none of its internal modules', () => {
  const listed = readListedExports('0884aa92');
  expect(listed.size).toBe(19);
  expect(listed.get('#service-kit/process/run-process.js')).toContain('runProcess');
  expect(listed.has('#database/postgres/server-pool.js')).toBe(false);
});

// docs/reference/imports.md says how to keep a former name.
it('still has every released module and export', () => {
  const recorded = recordedExports(commits);
  expect(recorded.get('#service-kit/process/run-process.js')).toContain('runProcess');
  expect(listMissing(recorded, readExports(findSources([...recorded.keys()])))).toEqual([]);
});

it('loads each moved module by its former path', () => {
  const recorded = recordedExports(commits);
  const moved = [...findSources([...recorded.keys()])]
    .filter(([path, file]) => !file.endsWith(`${path.slice(1, -3)}.ts`))
    .map(([path]) => path);
  expect(moved).toContain('#simulator/kernel/world.js');
  expect(mapInNode(moved, 'Object.keys(await import(path))')).toEqual(
    moved.map((path) =>
      expect.arrayContaining(recorded.get(path).filter((name) => !name.startsWith('type:'))),
    ),
  );
});

it('keeps the behaviour of the exports that are more than another name', () => {
  expect(plannerOptions).toBe('-c plan_cache_mode=force_generic_plan -c enable_seqscan=off -c jit=off');
  const sorted = [
    { atMs: 1, order: 3 },
    { atMs: 2, order: 1 },
    { atMs: 2, order: 2 },
  ];
  const agenda = new Agenda();
  for (const index of [2, 0, 1]) agenda.add(sorted[index]);
  expect([agenda.size, agenda.first]).toEqual([3, sorted[0]]);
  expect(sorted.map(() => agenda.takeFirst())).toEqual(sorted);
});

it.each(['act', 'verb'])('executes and prints a simulated action with the field %s', (field) => {
  const action = { atMs: 5, [field]: 'stop', member: 'a' };
  const group = new Group({ members: ['a', 'b'], seed: 1, actions: [action], nameOf: String });
  group.start();
  group.next(10);
  expect([...group.states.values()].map(({ isRunning }) => isRunning)).toEqual([false, true]);
  expect(writeAction(action)).toBe('5 stop a');
});

it('recommends only modules that exist', () => {
  const paths = listedModules(readFileSync('docs/reference/imports.md', 'utf8'));
  expect(paths).toContain('#service-kit/process/run-process.js');
  expect([...findSources(paths).keys()]).toEqual(paths);
});

it('recommends the module of each class that the guide offers for injection', () => {
  const [offer] = /You can inject .*/.exec(readFileSync('docs/guide/add-a-service.md', 'utf8'));
  const paths = readFileSync('docs/reference/imports.md', 'utf8').match(/#[\w/-]+\.js/g);
  const texts = [...findSources(paths).values()].map((source) => readFileSync(source, 'utf8')).join('');
  const classes = offer.match(/(?<=`)[A-Z]\w+(?=`)/g);
  expect(
    classes.filter((name) => !new RegExp(`^export (abstract )?class ${name}\\b`, 'm').test(texts)),
  ).toEqual([]);
});
