import { expect, it } from '@jest/globals';
import { listFiles, listSources } from '#bootstrap/shared/folders.mjs';
import { movedSuites, projects } from './projects.mjs';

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

it('moves only suites that exist', () => {
  const sources = listSources();
  const exists = (start) => sources.some((path) => path.startsWith(`tests/system/${start}`));
  const starts = Object.values(movedSuites).flat();
  expect(starts.filter((start) => !exists(start))).toEqual([]);
});
