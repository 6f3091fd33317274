import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Command } from 'commander';
import { findFreePorts } from '#launcher/system/ports.js';
import { runProgram } from '../../support/run-program.js';
import { chartFolder, root } from '../../system/chart/tools.js';
import { takeOwnPorts } from '../../support/run/own-ports.js';
import { provideBaseImages } from './base-images.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { writeOverride } from './compose-override.js';
import { findOlderComposes, withCompose } from './compose.js';
import { Containers } from './containers.js';
import { engineFolder, findEngine, type Engine } from './engine.js';
import { checkExperiment } from './experiment-checks.js';
import { isCompleteBuildDone, recordCompleteBuild, requireSmall, writeOutputContext } from './image.js';
import { checkClientAddresses, checkNullMarker, checkTraffic, type RunCommand } from './load-checks.js';
import { Observability } from './observability.js';
import { run, works } from './run.js';
import { ShopChecks } from './shop-checks.js';
import { Steps } from './steps.js';
import { checkUpgrade } from './upgrade-check.js';

/**
 * `npm run test:containers`: runs stages 1 and 10 in containers, injects faults, and checks the data. All ports are
 * local, and everything is removed afterwards except the folder of the engine.
 */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:containers')
    .description('Runs stages 10 and 1 in containers, kills some of them, and checks what is left.')
    .addHelpText(
      'after',
      `\nIt takes the Docker engine that answers, or starts one of its own (root on Linux); where neither can be, it says so
and passes. Images that cannot be pulled are made from Debian's packages, and kept in ${engineFolder}.`,
    )
    .option(
      '--all',
      'also the checks on demand: the complete build, loads, pauses, monitoring, labs, the upgrade, each version of Compose',
    )
    .exitOverride()
    .action(testContainers);
  await runProgram(program, args);
}

interface Options {
  readonly all?: boolean;
}

async function testContainers({ all = false }: Options): Promise<void> {
  await takeOwnPorts();
  const engine = await findEngine();
  if (typeof engine === 'string') return skip(engine);
  try {
    const base = provideBaseImages(engine);
    if (base === undefined) return skip('the base images can neither be pulled nor made');
    process.stdout.write(`base images: ${base}\n`);
    const composing = withCompose(engine);
    if (composing === undefined) return skip('docker compose is missing');
    await check(composing, { all, isComplete: all || !isCompleteBuildDone() });
  } finally {
    await engine.stop();
  }
}

function skip(why: string): void {
  process.stdout.write(`The containers are not tested: ${why}.\n`);
}

interface Extent {
  readonly all: boolean;
  /** Whether the sources are built inside the container. */
  readonly isComplete: boolean;
}

async function check(engine: Engine, extent: Extent): Promise<void> {
  const version = `test-${randomUUID().slice(0, 8)}`;
  const image = `tristate:${version}`;
  const [shop = 0, console = 0, prometheus = 0] = await findFreePorts(3);
  const common = { engine, ports: { shop, console, prometheus }, version };
  const steps = new Steps();
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-compose-'));
  try {
    const config = ['--project-directory', root, '--profile', 'observability', 'config', '--quiet'];
    await steps.run('Compose accepts the compose file with its monitoring', () => {
      run('docker', ['compose', ...config], engine.environment);
    });
    for (const older of extent.all ? findOlderComposes() : []) {
      await steps.run(`Compose ${run(older, ['version', '--short']).trim()} accepts it too`, () => {
        run(older, config, engine.environment);
      });
    }
    const override = writeOverride(folder, extent.isComplete ? root : writeOutputContext(folder));
    await checkStage10(steps, new Containers({ ...common, files: ['docker-compose.yml', override] }), extent);
    if (extent.all) await checkUpgrade(steps, { ...common, files: ['docker-compose.yml', override] });
    await steps.run('the image is small', () => requireSmall(engine, image));
    await checkStage1(steps, new Containers({ ...common, files: ['tests/all/containers/stage-01.yml'] }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
    works('docker', ['image', 'rm', image], engine.environment);
  }
  steps.printCount();
}

const readyMs = 60_000;

/** The default command of the image: all services in one process. */
async function checkStage1(steps: Steps, containers: Containers): Promise<void> {
  steps.containers = containers;
  try {
    await steps.run('stage 1 starts with the default command', async () => {
      containers.up();
      await waitUntil('a ready monolith', readyMs, async () => {
        // The engine accepts connections before the process listens, and leaves them open.
        const signal = AbortSignal.timeout(1_000);
        const response = await fetch(`${containers.url}/readyz`, { signal }).catch(() => undefined);
        return response?.ok === true ? true : undefined;
      });
    });
    await steps.run('stage 1 passes the checks of helm test', () =>
      askShop(containers, containers.read('postgres', '/run/tristate/secrets/admin-token')),
    );
    await steps.run('the process of stage 1 ends at SIGTERM', () =>
      assert.equal(containers.stop('monolith'), 0),
    );
  } finally {
    await steps.run('stage 1 is removed', () => containers.down());
  }
}

async function checkStage10(
  steps: Steps,
  containers: Containers,
  { all, isComplete }: Extent,
): Promise<void> {
  steps.containers = containers;
  try {
    const how = isComplete ? 'completely' : 'from the last build';
    await steps.run(`docker compose up --detach builds the image ${how}, and starts stage 10`, () => {
      containers.up();
      if (isComplete) recordCompleteBuild();
    });
    const token = containers.read('control-plane', '/run/tristate/secrets/admin-token');
    await steps.run('stage 10 passes the checks of helm test', () => askShop(containers, token));
    await steps.run('commands reach stage 10 by its address', () => runCommands(containers, token));
    if (all) {
      await checkLoads(steps, containers, token);
      await checkMonitoring(steps, containers);
    }
    for (const [name, work, when] of new ShopChecks(containers, token).all())
      if (all || when === undefined) await steps.run(name, work);
  } finally {
    await steps.run('stage 10 is removed', () => containers.down());
  }
}

async function askShop({ url }: Containers, adminToken: string): Promise<void> {
  await withTokenFile(adminToken, (tokenFile) => {
    const { status, stdout } = spawnSync(
      process.execPath,
      ['--test', path.join(chartFolder, 'files/shop.test.mjs')],
      {
        encoding: 'utf8',
        env: { ...process.env, NODE_OPTIONS: '', SHOP_URL: url, ADMIN_TOKEN_FILE: tokenFile },
      },
    );
    if (status !== 0) throw new Error(stdout);
  });
}

/** Commands reach a shop in containers by its address. */
async function runCommands({ url }: Containers, adminToken: string): Promise<void> {
  await withTokenFile(adminToken, (tokenFile) => {
    const access = ['--url', url, '--admin-token-file', tokenFile, '--json'];
    for (const command of [
      ['status'],
      ['order', '--explain'],
      ['members'],
      ['verify'],
      ['console', '--no-open'],
    ])
      run(process.execPath, [path.join(root, 'bootstrap/tristate.mjs'), ...command, ...access]);
  });
}

async function checkLoads(steps: Steps, containers: Containers, adminToken: string): Promise<void> {
  await withTokenFile(adminToken, async (tokenFile) => {
    const access = ['--url', containers.url, '--admin-token-file', tokenFile];
    const program = path.join(root, 'bootstrap/cli.mjs');
    const tristate: RunCommand = async (...args) =>
      (await promisify(execFile)(process.execPath, [program, ...args, ...access])).stdout;
    await steps.run('ip-hash sees the clients of a load', () => checkClientAddresses(tristate));
    await steps.run('an experiment runs on the shop', () => checkExperiment(tristate));
    await steps.run('watch finds no lost order after a restart of two containers', () => {
      const restart = containers.commandLine('restart', 'order-1', 'nginx');
      const output = run(process.execPath, [program, 'run', 'watch', ...access, '--', ...restart]);
      assert.match(output, /No confirmed order was lost/);
    });
    await steps.run('the cache lab shows the effect of the null marker', () => checkNullMarker(tristate));
  });
}

/** Prometheus starts before the visitors, because the share of failed requests is undefined without requests. */
async function checkMonitoring(steps: Steps, containers: Containers): Promise<void> {
  const observability = new Observability(containers.prometheusUrl);
  await steps.run('Prometheus collects the metrics of every process', () => {
    containers.upOf('observability', 'prometheus');
    return observability.seesEveryProcess();
  });
  await steps.run('background visitors order, and end at SIGTERM', async () => {
    containers.upOf('traffic', 'traffic');
    const figures = await checkTraffic(() => containers.logOf('traffic'));
    assert.equal(containers.stop('traffic'), 0);
    return figures;
  });
  await steps.run('every panel of the dashboard has data', () => observability.fillsEveryPanel());
}

async function withTokenFile(
  adminToken: string,
  work: (tokenFile: string) => Promise<void> | void,
): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-containers-'));
  const tokenFile = path.join(folder, 'admin-token');
  try {
    writeFileSync(tokenFile, adminToken, { mode: 0o600 });
    await work(tokenFile);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
