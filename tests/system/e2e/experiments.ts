import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import type { ExperimentReport } from '#contract/console/experiment.js';
import { tristate } from './shop.js';

/** Writes and runs experiment files in a folder that is removed after the suite. */
export function useExperiments() {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'tristate-files-'));
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const pathOf = (name: string) => path.join(folder, name);
  const write = (content: string | Buffer) => {
    writeFileSync(pathOf('experiment.yaml'), content);
    return pathOf('experiment.yaml');
  };
  const run = async (content: string | Buffer, ...options: string[]) => {
    const { exitCode, stdout } = await tristate(['run', write(content), '--json', ...options]);
    return { exitCode, report: JSON.parse(stdout) as ExperimentReport & { error?: string } };
  };
  return { pathOf, write, run };
}

/** The state folders of the shops that this process has started for its experiment. */
export function shopFoldersOf(pid: number | undefined): string[] {
  const names = readdirSync(tmpdir()).filter((name) => name.startsWith(`tristate-experiment-${pid}-`));
  return names.map((name) => path.join(tmpdir(), name));
}
