import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import { hashFiles, listFiles } from '#bootstrap/folders.mjs';
import { chartFolder, findHelm, root } from './tools.js';

/** Object of Kubernetes, with optional fields for the tests. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly labels?: Record<string, string>;
    readonly annotations?: Record<string, string>;
  };
  readonly spec?: Record<string, unknown>;
  readonly data?: Record<string, string>;
}

export interface Outcome {
  readonly status: number;
  readonly output: string;
  readonly errors: string;
}

/** Everything with which the chart is rendered: each stage, and each file in ci/. */
export const valueFiles: readonly string[] = ['stages', 'ci'].flatMap((folder) =>
  readdirSync(path.join(chartFolder, folder))
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => `${folder}/${name}`),
);

const cacheFolder = path.join(root, 'dist/chart');
const chartHash = hashFiles([...listFiles('charts/tristate', ''), 'tests/chart/tools/package-lock.json']);

/** Runs Helm, and caches the output for identical arguments: four suites render the same files. */
export function helm(...args: string[]): Outcome {
  const question = createHash('sha256').update(chartHash).update(JSON.stringify(args)).digest('hex');
  const file = path.join(cacheFolder, `${question}.json`);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as Outcome;
  const outcome = runHelm(args);
  mkdirSync(cacheFolder, { recursive: true });
  const unfinished = `${file}.${process.pid}`;
  writeFileSync(unfinished, JSON.stringify(outcome));
  renameSync(unfinished, file);
  return outcome;
}

function runHelm(args: readonly string[]): Outcome {
  const command = findHelm();
  if (command === undefined) throw new Error('there is no Helm for this machine: install Helm 4');
  const { status, stdout, stderr } = spawnSync(command, args, {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  });
  return { status: status ?? -1, output: stdout, errors: stderr };
}

/** Runs `helm template` with a file of values, and with single values in Helm's format. */
export function template(file: string | undefined, ...sets: string[]): Outcome {
  const files = file === undefined ? [] : ['--values', path.join(chartFolder, file)];
  const settings = sets.flatMap((set) => ['--set-json', set]);
  return helm('template', 'tristate', chartFolder, '--namespace', 'shop', ...files, ...settings);
}

/** A copy of the chart, in which a test changes or adds files. */
export class ChartCopy {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'tristate-chart-'));

  constructor() {
    cpSync(chartFolder, this.folder, { recursive: true });
  }

  /** Changes a file, or adds one. */
  write(file: string, change: (text: string) => string): void {
    const place = path.join(this.folder, file);
    writeFileSync(place, change(existsSync(place) ? readFileSync(place, 'utf8') : ''));
  }

  template(...sets: string[]): Outcome {
    const settings = sets.flatMap((set) => ['--set-json', set]);
    return runHelm(['template', 'tristate', this.folder, '--namespace', 'shop', ...settings]);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

/** @throws Error with the message of Helm */
export function render(file: string | undefined, ...sets: string[]): string {
  const { status, output, errors } = template(file, ...sets);
  if (status !== 0) throw new Error(errors);
  return withoutSecrets(output);
}

const parsed = new Map<string, readonly KubernetesObject[]>();

export function objectsOf(rendered: string): readonly KubernetesObject[] {
  const known = parsed.get(rendered);
  if (known !== undefined) return known;
  const objects = parseAllDocuments(rendered)
    .map((document) => document.toJSON() as KubernetesObject | null)
    .filter((object): object is KubernetesObject => object !== null);
  parsed.set(rendered, objects);
  return objects;
}

/** Replaces random values, which differ in each output, by a valid base64 text. */
export function withoutSecrets(rendered: string): string {
  return rendered.replace(
    /^( {2}[\w.-]*(?:-key|-token|-hash|\.password|callers\.json): )"[\w+/=]{20,}"$/gm,
    '$1"UkFORE9N"',
  );
}
