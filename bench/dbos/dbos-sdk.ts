import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '#launcher/repository.js';

/** The part of DBOS that the benchmark uses. Its own types exist only after the installation. */
export interface Dbos {
  setConfig(config: {
    name: string;
    systemDatabaseUrl: string;
    systemDatabasePoolSize: number;
    executorID: string;
    logLevel: string;
  }): void;
  launch(): Promise<void>;
  registerWorkflow<Input>(
    work: (input: Input) => Promise<void>,
    config: { name: string },
  ): (input: Input) => Promise<void>;
  runStep(work: () => Promise<void>, config: { name: string }): Promise<void>;
  withNextWorkflowID(id: string, start: () => Promise<void>): Promise<void>;
}

const sdk = '@dbos-inc/dbos-sdk';
const folder = join(repositoryRoot, 'bench/dbos/sdk');
const fromSdkFolder = createRequire(join(folder, 'package.json'));

/** Installs the pinned version unless it is there, and returns its number. */
export async function installDbos(): Promise<string> {
  const { dependencies } = fromSdkFolder('./package.json') as { dependencies: { [sdk]: string } };
  if (installedVersion() !== dependencies[sdk])
    await promisify(execFile)('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: folder });
  return dependencies[sdk];
}

export function loadDbos(): Dbos {
  return (fromSdkFolder(sdk) as { DBOS: Dbos }).DBOS;
}

function installedVersion(): string | undefined {
  const manifest = join(folder, 'node_modules', sdk, 'package.json');
  return existsSync(manifest)
    ? (JSON.parse(readFileSync(manifest, 'utf8')) as { version: string }).version
    : undefined;
}
