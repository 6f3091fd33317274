import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { Source } from '#experiments/file/source.js';
import { judge } from '#experiments/judge.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { commandsOf, parseTristate } from '../../../lint/docs/shell-commands.js';

const commandMs = 600_000;
/** Outside the checkout, npx would look for tristate in the registry. */
const npx = 'npx() { shift; "$NODE" "$TRISTATE" "$@"; }';

/** On a busy machine a load is late or partly rejected. The command has worked if it says so in its result. */
const isTooBusy = (line, status, output) =>
  line.startsWith('npx tristate load ') && status === 1 && /p50 ms|Bottleneck: /.test(output);

const runsExperiment = (line) => line.startsWith('npx tristate run ') && !line.includes('--check');

/**
 * Asserts that an experiment shows what it is meant to teach, which its expectations state. On a busy machine its
 * verdict may be "undecided". Even then, the measured figures must meet every expectation, and every step of the
 * timeline must have taken effect.
 */
function expectLessons(status, { file, variants, verdict }) {
  const isOfMachine = ({ code }) => ['starved', 'load-late', 'step-late'].includes(code);
  const asIfIdle = variants.map((variant) => ({
    ...variant,
    trials: variant.trials.map((trial) => ({
      ...trial,
      doubts: trial.doubts.filter((one) => !isOfMachine(one)),
    })),
  }));
  const { expectations } = judge(readExperiment(new Source(file.name, file.text)), asIfIdle);
  expect(expectations.length).toBeGreaterThan(0);
  expect(expectations.filter((one) => one.verdict !== 'holds')).toEqual([]);
  expect(status).toBe(verdict === 'holds' ? 0 : 2);
}

/** Runs each command as it is written, but in a temporary folder, and with a state folder and a port of its own. */
describe.each(['architect', 'load-tester'])('the tutorial %s', (tutorial) => {
  const folder = mkdtempSync(join(tmpdir(), 'tristate-tutorial-'));
  const own = { '--state': join(folder, 'state'), '--port': 0 };

  function run(line) {
    // With `--state`, `run` would use the tutorial's shop instead of starting shops of its own.
    const usesShop = line.startsWith('npx tristate ') && !line.startsWith('npx tristate run ');
    const options = usesShop ? parseTristate(line).options : [];
    const added = options.filter(({ long }) => long in own).map(({ long }) => ` ${long} '${own[long]}'`);
    const command = line.replace('localhost:8080', `127.0.0.1:${own['--port']}`) + added.join('');
    const { status, stdout, stderr } = spawnSync('bash', ['-c', `${npx}\n${command}`], {
      cwd: folder,
      env: { ...process.env, NODE: process.execPath, TRISTATE: join(repositoryRoot, 'bootstrap/cli.mjs') },
      encoding: 'utf8',
      timeout: commandMs,
    });
    return { status, stdout, output: `${stdout}${stderr}` };
  }

  beforeAll(async () => {
    symlinkSync(join(repositoryRoot, 'examples'), join(folder, 'examples'));
    [own['--port']] = await findFreePorts(1);
  });
  afterAll(() => {
    run('npx tristate down --delete-data');
    rmSync(folder, { recursive: true, force: true });
  }, commandMs);

  test.each(commandsOf(tutorial).map((line) => [line.split('\n')[0], line]))(
    '%s',
    (_, line) => {
      const { status, stdout, output } = run(runsExperiment(line) ? `${line} --json` : line);
      const report = runsExperiment(line) ? JSON.parse(stdout) : {};
      const problem = status === 0 || isTooBusy(line, status, output) ? '' : `exit code ${status}\n${output}`;
      expect(report.variants === undefined ? problem : '').toBe('');
      if (runsExperiment(line)) expectLessons(status, report);
      const reports = [...line.matchAll(/--(?:html|junit) (\S+)/g)].map(([, file]) => file);
      expect(reports.filter((file) => !existsSync(join(folder, file)))).toEqual([]);
    },
    commandMs,
  );
});
