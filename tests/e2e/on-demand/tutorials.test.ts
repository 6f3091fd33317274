import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { findFreePorts } from '#launcher/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { commandsOf, parseTristate } from '../../docs/shell-commands.js';

const commandMs = 600_000;
/** Outside the checkout, npx would look for tristate in the registry. */
const npx = 'npx() { shift; "$NODE" "$TRISTATE" "$@"; }';

/** On a busy machine a load is late or partly rejected. The command has worked if it says so in its result. */
function isTooBusy(line, status, output) {
  if (line.startsWith('npx tristate load ')) return status === 1 && /p50 ms|Bottleneck: /.test(output);
  return line.startsWith('npx tristate run ') && status === 2 && /undecided/i.test(output);
}

/** Runs each command as it is written, but in a temporary folder, and with a state folder and a port of its own. */
describe.each(['architect', 'load-tester'])('the tutorial %s', (tutorial) => {
  const folder = mkdtempSync(join(tmpdir(), 'tristate-tutorial-'));
  const own = { '--state': join(folder, 'state'), '--port': 0 };

  function run(line) {
    const options = line.startsWith('npx tristate ') ? parseTristate(line).options : [];
    const added = options.filter(({ long }) => long in own).map(({ long }) => ` ${long} '${own[long]}'`);
    const { status, stdout, stderr } = spawnSync('bash', ['-c', `${npx}\n${line}${added.join('')}`], {
      cwd: folder,
      env: { ...process.env, NODE: process.execPath, TRISTATE: join(repositoryRoot, 'bootstrap/cli.mjs') },
      encoding: 'utf8',
      timeout: commandMs,
    });
    return { status, output: `${stdout}${stderr}` };
  }

  beforeAll(async () => {
    [own['--port']] = await findFreePorts(1);
  });
  afterAll(() => {
    run('npx tristate down --delete-data');
    rmSync(folder, { recursive: true, force: true });
  }, commandMs);

  test.each(commandsOf(tutorial).map((line) => [line.split('\n')[0], line]))(
    '%s',
    (_, line) => {
      const { status, output } = run(line);
      expect(status === 0 || isTooBusy(line, status, output) ? '' : `exit code ${status}\n${output}`).toBe(
        '',
      );
      const reports = [...line.matchAll(/--(?:html|junit) (\S+)/g)].map(([, file]) => file);
      expect(reports.filter((file) => !existsSync(join(folder, file)))).toEqual([]);
    },
    commandMs,
  );
});
