import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { waitFor } from '#client/wait-for.js';

/**
 * A segment of System V shared memory. Each PostgreSQL server has one, which stays until the next reboot if the server
 * is killed and never starts again in the same folder. macOS allows 32 segments for all programs together.
 */
export interface Segment {
  readonly id: number;
  /** Tells the segment from one that has the same id after a reboot. */
  readonly creatorPid: number;
}

export interface ListedSegment extends Segment {
  readonly attachedProcesses: number;
}

const run = promisify(execFile);
const detachTimeoutMs = 5_000;

/** The segment that postmaster.pid names: the pid is in line 1, key and id are in line 7. An orderly stop deletes the file. */
export function segmentOf(serverFolder: string): Segment | undefined {
  try {
    const lines = readFileSync(join(serverFolder, 'postmaster.pid'), 'utf8').split('\n');
    const [, id] = /^\s*\d+\s+(\d+)\s*$/.exec(lines[6] ?? '') ?? [];
    return id === undefined ? undefined : { id: Number(id), creatorPid: Number(lines[0]) };
  } catch {
    return undefined;
  }
}

/**
 * Removes the segment of an ended server, once its sessions have ended too. A segment in use stays: by it, PostgreSQL
 * refuses to start while old sessions could still write to the data.
 */
export async function removeSegment(segment: Segment | undefined): Promise<void> {
  if (segment === undefined) return;
  const stateOfSegment = async (): Promise<'gone' | 'unused' | false> => {
    const found = (await listSegments()).find(
      ({ id, creatorPid }) => id === segment.id && creatorPid === segment.creatorPid,
    );
    return found === undefined ? 'gone' : found.attachedProcesses === 0 && 'unused';
  };
  if ((await waitFor(stateOfSegment, { timeoutMs: detachTimeoutMs, intervalMs: 20 })) !== 'unused') return;
  // If this fails, the segment stays, which must not prevent a start or a stop. `doctor` counts the segments.
  await run('ipcrm', ['-m', String(segment.id)]).catch(() => undefined);
}

/** The segments of all programs; empty if the system does not list them. */
export async function listSegments(): Promise<ListedSegment[]> {
  try {
    return process.platform === 'linux'
      ? parseSegments(await readFile('/proc/sysvipc/shm', 'utf8'))
      : parseSegments((await run('ipcs', ['-m', '-o', '-p'])).stdout);
  } catch {
    return [];
  }
}

/** Parses the table of Linux or of macOS. Their columns differ, and have a heading each. */
export function parseSegments(table: string): ListedSegment[] {
  const rows = table.split('\n').map((line) => line.trim().toLowerCase().split(/\s+/));
  const headings = rows.find((row) => row.includes('nattch')) ?? [];
  return rows
    .filter((row) => row !== headings && row.length === headings.length)
    .map((row) => ({
      id: Number(row[headings.findIndex((heading) => heading === 'shmid' || heading === 'id')]),
      creatorPid: Number(row[headings.indexOf('cpid')]),
      attachedProcesses: Number(row[headings.indexOf('nattch')]),
    }))
    .filter(({ id }) => Number.isInteger(id));
}
