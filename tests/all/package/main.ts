import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Command, Option } from 'commander';
import { findFreePorts } from '#launcher/system/ports.js';
import { readVersion } from '#service-kit/config/version.js';
import { chartFolder } from '../../system/chart/tools.js';
import { loadThroughConsole, orderThroughConsole } from '../containers/console-checks.js';
import { stopWhenOrphaned } from '../containers/engine.js';
import { run } from '../containers/run.js';
import { Steps } from '../containers/steps.js';
import { runProgram } from '../../support/run-program.js';
import { takeOwnPorts } from '../../support/run/own-ports.js';
import { ways, type Installation, type Way } from './installations.js';
import { reflect } from '../../system/e2e/reflection.js';
import { NewUser } from './new-user.js';
import { checkOwnApplication } from './own-application.js';

/** `npm run test:package`: what a user does after `npm install`, with a package that nobody may write to. */
export async function main(args: readonly string[]): Promise<void> {
  const program = new Command('npm run test:package')
    .description('Installs the package in an empty folder, and runs the shop as a user without root.')
    .addOption(
      new Option('--way <name>', 'how to install; git installs the last commit')
        .choices(Object.keys(ways))
        .default('tarball'),
    )
    .option('--all', 'install in each way')
    .option('--application', "only run the guide's code in a Nest project of its own")
    .exitOverride()
    .action(async ({ way, all, application }: { way: Way; all?: true; application?: true }) => {
      await takeOwnPorts();
      const steps = new Steps();
      const chosen = all ? (Object.keys(ways) as Way[]) : [way];
      for (const one of application ? [] : chosen) await checkWay(steps, one);
      await checkOwnApplication(steps);
      steps.printCount();
    });
  await runProgram(program, args);
}

async function checkWay(steps: Steps, way: Way): Promise<void> {
  const user = new NewUser();
  try {
    let installed: Installation | undefined;
    await steps.run(`the package is installed (${way})`, () => {
      installed = ways[way](user);
      run('chmod', ['-R', 'a-w', installed.folder]);
    });
    if (installed === undefined) return;
    await checkContent(steps, user, installed);
    await checkShop(steps, user, installed);
  } finally {
    user.remove();
  }
}

async function checkContent(steps: Steps, user: NewUser, { folder, program }: Installation): Promise<void> {
  await steps.run('it prints its version', () =>
    assert.equal(user.run(program, '--version').trim(), readVersion()),
  );
  await steps.run('the command in its advice runs this installation', () => {
    const [, command] = /^ +(.+) run --list$/m.exec(user.run(program, 'run', '--help')) ?? [];
    assert.equal(command, folder.startsWith(user.prefix) ? 'tristate' : 'npx tristate');
    assert.equal(user.run('sh', '-c', `${command} --version`).trim(), readVersion());
  });
  await steps.run('it contains the whole chart', () => {
    run('diff', ['-r', chartFolder, path.join(folder, 'charts/tristate')]);
  });
  await steps.run('it writes the report of the stages, and refuses to record into itself', () => {
    user.run(program, 'evolution', '--recorded', '--html', 'stages.html');
    assert.match(readFileSync(path.join(user.folder, 'stages.html'), 'utf8'), /<svg/);
    assert.throws(() => user.run(program, 'evolution', '--record'), /needs a checkout/);
  });
}

async function checkShop(steps: Steps, user: NewUser, { program }: Installation): Promise<void> {
  const tristate = (line: string): string => user.run(program, ...line.split(' '));
  const state = path.join(user.home, '.local/share/tristate/state');
  const [port, consolePort] = await findFreePorts(2);
  const shop = { url: `http://localhost:${port}`, consoleUrl: `http://localhost:${consolePort}` };
  const watcher = stopWhenOrphaned(program, 'down', '--state', state, '--delete-data');
  await steps.run("the shop starts, with its state in the user's data folder", () => {
    const started = tristate(`up --detach --json --port ${port} --console-port ${consolePort}`);
    assert.equal((JSON.parse(started) as { stateFolder: string }).stateFolder, state);
  });
  await steps.run("its code cache is in the user's data folder too", () =>
    assert.ok(existsSync(path.join(state, '../code-cache/order-main.bin'))),
  );
  await steps.run('an order is confirmed', () =>
    assert.match(tristate('order --wait --count 3'), /CONFIRMED/),
  );
  await steps.run('the API is documented', async () => {
    for (const page of ['docs', 'openapi.json'])
      assert.equal((await fetch(`${shop.url}/api/${page}`)).status, 200);
  });
  await steps.run('a service lists its gRPC services', async () => {
    const { grpcPort } = JSON.parse(tristate('status --json')).processes.find(
      ({ name }) => name === 'order-1',
    );
    assert.match(await reflect(grpcPort, 'list'), /tristate\.participant/);
  });
  await steps.run('a visitor orders through the console', () => orderThroughConsole(shop));
  await steps.run('an operator starts a load test through the console', () =>
    loadThroughConsole(shop, readFileSync(path.join(state, 'admin-token'), 'utf8').trim()),
  );
  await steps.run('a lab starts processes of its own', () =>
    assert.match(tristate('lab io --models node --connections 1 --seconds 0.1'), /node/),
  );
  await steps.run('all invariants hold', () =>
    assert.equal((JSON.parse(tristate('verify --json')) as { ok: boolean }).ok, true),
  );
  await steps.run('the shop stops, and its data is deleted', () => {
    tristate('down --delete-data');
    assert.equal(existsSync(state), false);
  });
  watcher.kill('SIGKILL');
}
