import { expect, it } from '@jest/globals';
import { listFiles, listSources } from '#bootstrap/shared/folders.mjs';
import { projects, waitingSuites } from './projects.mjs';

it('Jest finds every suite. Move any other suite beside its module, and name it *.test.ts or *.spec.ts', () => {
  const isWithin = (folders, path) => folders.some((folder) => path.startsWith(`${folder}/`));
  const isFound = (path) =>
    projects.some(({ folders, specFolders = [] }) =>
      isWithin(path.endsWith('.test.ts') ? folders : specFolders, path),
    );
  // Nest's generator also writes into src/ and test/.
  const suites = ['src', 'test'].flatMap((folder) => listFiles(folder, '.ts')).concat(listSources());
  expect(suites.filter((path) => /\.(test|spec|e2e-spec)\.ts$/.test(path) && !isFound(path))).toEqual([]);
});

it('names only waiting suites that exist', () => {
  const sources = listSources();
  expect(waitingSuites.filter((start) => !sources.some((path) => path.startsWith(start)))).toEqual([]);
});
