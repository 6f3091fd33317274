import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { engineFolder, type Engine } from './engine.js';
import { installPackages, works } from './run.js';

/** Compose and buildx of Debian, which arrive with the stand-ins of the base images. */
export const debianPlugins = path.join(engineFolder, 'plugins');

/** The current Compose, from conda-forge. Its buildx reports no version, so Compose would refuse that one. */
const currentVersion = '5.5.1';
const currentFolder = path.join(engineFolder, `compose-${currentVersion}`);
const installTimeoutMs = 300_000;

/** @returns the engine with an environment in which `docker compose` works, or undefined if there is no Compose */
export function withCompose(engine: Engine): Engine | undefined {
  if (works('docker', ['compose', 'version'], engine.environment)) return engine;
  const current = path.join(currentFolder, 'bin');
  if (!existsSync(current)) {
    const options = ['--yes', '--override-channels', '--channel', 'conda-forge', '--prefix', currentFolder];
    works('micromamba', ['create', ...options, `docker-compose=${currentVersion}`], {}, installTimeoutMs);
  }
  process.stdout.write(`Compose: ${existsSync(current) ? currentVersion : "Debian's"}\n`);
  const folder = path.join(engineFolder, 'client');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    path.join(folder, 'config.json'),
    JSON.stringify({ cliPluginsExtraDirs: [current, debianPlugins] }),
  );
  const environment = { ...engine.environment, DOCKER_CONFIG: folder };
  return works('docker', ['compose', 'version'], environment) ? { ...engine, environment } : undefined;
}

/** Programs of earlier versions of Compose that are here or can be installed. */
export function findOlderComposes(): string[] {
  if (!works('docker-compose', ['version'])) installPackages('docker-compose');
  return [path.join(debianPlugins, 'docker-compose'), 'docker-compose'].filter((program) =>
    works(program, ['version']),
  );
}
