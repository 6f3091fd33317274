import { expect, it } from '@jest/globals';
import { addStateToCommands } from '#input/state-in-commands.js';
import { newProgram } from './all-commands.js';
import { newTempFolder } from '../../tests/support/run/temp-folder.js';
import { runAtFakeShop } from './fake-shop-for-test.js';

const withSubcommands = (command) => [command, ...command.commands.flatMap(withSubcommands)];
const wordsOf = (command) =>
  command.parent ? `${wordsOf(command.parent)} ${command.name()}` : 'npx tristate';

it('adds --state to no command that would refuse it', () => {
  const refusing = withSubcommands(newProgram())
    .filter(
      (command) => command.commands.length === 0 && !command.options.some(({ long }) => long === '--state'),
    )
    .filter((command) => !command.parent.options.some(({ long }) => long === '--state'))
    .map(wordsOf);
  expect(refusing).toContain('npx tristate stages');
  expect(refusing.map((line) => addStateToCommands(line, ' --state x'))).toEqual(refusing);
});

const gid = '0b9f3c1e-7a52-4c1d-9e0a-5d2f6b8c4a10';
const cluster = {
  epoch: 1,
  failover: 'database-failover-1',
  primary: 'postgres-1',
  phase: 'steady',
  mode: 'hot',
  synchronous: 'none',
  synchronousReplicas: 0,
  leaseLeftMs: 1,
  members: [],
  lags: [],
  history: [],
};
const bodies = {
  '/control/invariants': {
    ok: false,
    laws: [{ name: 'stock', ok: false, expected: '0', actual: '1', gids: [gid] }],
  },
  [`/control/transactions/${gid}/repair`]: { gid, result: 'undone', detail: '' },
  '/control/database/clusters': { clusters: [cluster] },
  '/control/faults': { faults: [], ended: [] },
};

it.each([
  ['verify', `npx tristate transaction repair ${gid}@\n`],
  ['transaction repair --all', 'npx tristate verify@\n'],
  ['status', '`tristate database synchronous flush@`'],
  ['database', '`tristate database synchronous flush@`'],
  ['fault list', '`npx tristate process list@`'],
  ['store', '`npx tristate up --stage 10@`'],
])('%s suggests a command for its own state folder', async (command, hint) => {
  const state = newTempFolder();
  expect(await runAtFakeShop(command.split(' '), state, bodies)).toContain(
    hint.replace('@', ` --state ${state}`),
  );
});
