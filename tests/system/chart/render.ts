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
import { parse } from 'yaml';
import { hashFiles, listFiles } from '#bootstrap/shared/folders.mjs';
import { kubeVersionOption } from '#kube/chart-needs.js';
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
const chartHash = hashFiles([
  ...listFiles('charts/tristate', ''),
  'tests/system/chart/tools/package-lock.json',
]);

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

function runHelm(args: readonly string[], input = ''): Outcome {
  const command = findHelm();
  if (command === undefined) throw new Error('there is no Helm for this machine: install Helm 4');
  // A test's own --kube-version comes later, and wins.
  const words = args[0] === 'template' ? args.toSpliced(1, 0, kubeVersionOption) : args;
  const { status, stdout, stderr } = spawnSync(command, words, {
    input,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    // Helm ends within a second, and would spend a third of it on garbage collection.
    env: { ...process.env, GOGC: 'off' },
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

  /** Makes `lookup` find these objects, as if they were in the cluster. */
  install(...objects: readonly KubernetesObject[]): void {
    const cluster = Object.fromEntries(objects.map((one) => [`${one.kind}/${one.metadata.name}`, one]));
    // Without a name, `lookup` returns the list of a kind.
    const lists = Object.fromEntries(
      objects.map(({ kind }) => [`${kind}/`, { items: objects.filter((one) => one.kind === kind) }]),
    );
    this.write('files/cluster.json', () => JSON.stringify({ ...cluster, ...lists }));
    const lookup = /lookup "[^"]+" ("\w+") (\S*)\.Release\.Namespace (\((?:[^()]|\([^()]*\))*\)|[$.\w]+|"")/g;
    for (const name of readdirSync(path.join(this.folder, 'templates')).filter((file) => file !== 'tests'))
      this.write(`templates/${name}`, (text) =>
        text.replace(lookup, 'get ($2.Files.Get "files/cluster.json" | fromJson) (print $1 "/" $3)'),
      );
  }

  template(...sets: string[]): Outcome {
    return this.templateOf('tristate', ...sets.flatMap((set) => ['--set-json', set]));
  }

  templateOf(release: string, ...options: string[]): Outcome {
    return runHelm(['template', release, this.folder, '--namespace', 'shop', ...options]);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

/** Runs `helm template` with a file of these values, where blanks and numbers are read otherwise than in --set. */
export function templateOf(release: string, values: object, ...options: string[]): Outcome {
  return runHelm(['template', release, chartFolder, '--values', '-', ...options], JSON.stringify(values));
}

/** Renders a parent chart that has the chart as its dependencies, each with further keys such as `alias`. */
export function templateOfParent(release: string, dependencies: readonly object[], values: object): Outcome {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-parent-'));
  try {
    cpSync(chartFolder, path.join(folder, 'charts/tristate'), { recursive: true });
    const chart = {
      apiVersion: 'v2',
      name: 'classroom',
      version: '1.0.0',
      dependencies: dependencies.map((keys) => ({ name: 'tristate', version: '*', ...keys })),
    };
    writeFileSync(path.join(folder, 'Chart.yaml'), JSON.stringify(chart));
    writeFileSync(path.join(folder, 'values.yaml'), JSON.stringify(values));
    return runHelm(['template', release, folder]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** @throws Error with the message of Helm */
export function render(file: string | undefined, ...sets: string[]): string {
  const { status, output, errors } = template(file, ...sets);
  if (status !== 0) throw new Error(errors);
  return normalize(output);
}

/** By the text of one document: most of them are the same in all renderings. */
const parsed = new Map<string, KubernetesObject | null>();

/** Reads YAML 1.1 as Kubernetes does, for which `on` is a boolean. @throws Error for a duplicate key */
export function objectsOf(rendered: string): readonly KubernetesObject[] {
  return rendered.split(/^---$/m).flatMap((text) => {
    if (!parsed.has(text)) parsed.set(text, parse(text, { version: '1.1' }) as KubernetesObject | null);
    return parsed.get(text) ?? [];
  });
}

/** Makes two outputs comparable. Helm 4.2 keeps the blank lines at the end of a document, which earlier versions remove. */
export function normalize(rendered: string): string {
  return withoutSecrets(rendered).replace(/\n\s*\n(?=---\n|$)/g, '\n');
}

/** Replaces random values, which differ in each output, by a valid base64 text. */
function withoutSecrets(rendered: string): string {
  return rendered.replace(
    /^( {2}[\w.-]*(?:-key|-token|-hash|password|callers\.json): )"[\w+/=]{20,}"$/gm,
    '$1"UkFORE9N"',
  );
}
