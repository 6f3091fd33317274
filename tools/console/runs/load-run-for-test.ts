import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProcess } from '#launcher/system/process-table.js';

/** Records a load test that measures as long as this process runs. @returns its id */
export function recordLoadRun(runsFolder: string): string {
  const id = '6c1f2f3c-52a6-4a4e-9d9e-1f0f2c5f7d10';
  const path = join(runsFolder, `run-${id}`);
  mkdirSync(path, { recursive: true });
  const { pid } = process;
  const record = {
    id,
    kind: 'load',
    state: 'running',
    process: { pid, startTime: findProcess(pid)?.startTime },
  };
  writeFileSync(join(path, 'run.json'), JSON.stringify(record));
  const measure = { atMs: 4_000, kind: 'step', code: 'measure', sinceMs: 0 };
  writeFileSync(join(path, 'events.jsonl'), `${JSON.stringify(measure)}\n`);
  return id;
}
