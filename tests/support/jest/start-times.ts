import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Time } from './closing-line.js';

/**
 * File in the folder of the run. Suites and the reporter are separate processes; each suite appends a line.
 */
const fileOf = (folder: string): string => path.join(folder, 'start-times.jsonl');

/** Records the start time of a shop or a server, to find candidates for sharing. */
export async function timedStart<Result>(name: string, start: () => Promise<Result>): Promise<Result> {
  const began = performance.now();
  const result = await start();
  const time: Time = { name, durationMs: Math.round(performance.now() - began) };
  appendFileSync(fileOf(tmpdir()), `${JSON.stringify(time)}\n`);
  return result;
}

export function readStarts(): Time[] {
  const file = fileOf(tmpdir());
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as Time);
}
