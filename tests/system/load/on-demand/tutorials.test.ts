import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { Source } from '#experiments/file/source.js';
import { judge } from '#experiments/judge.js';
import { commandsOf } from '../../../lint/docs/shell-commands.js';
import { commandMs, isTooBusy, ReaderShell } from '../../../support/reader-shell.js';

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

describe.each(['architect', 'load-tester'])('the tutorial %s', (tutorial) => {
  let shell;

  beforeAll(async () => {
    shell = await ReaderShell.create();
  }, commandMs);
  afterAll(() => shell.remove(), commandMs);

  test.each(commandsOf(tutorial).map((line) => [line.split('\n')[0], line]))(
    '%s',
    (_, line) => {
      const { status, stdout, output } = shell.run(runsExperiment(line) ? `${line} --json` : line);
      const report = runsExperiment(line) ? JSON.parse(stdout) : {};
      const problem =
        status === 0 || isTooBusy(line, { status, output }) ? '' : `exit code ${status}\n${output}`;
      expect(report.variants === undefined ? problem : '').toBe('');
      if (runsExperiment(line)) expectLessons(status, report);
      const reports = [...line.matchAll(/--(?:html|junit) (\S+)/g)].map(([, file]) => file);
      expect(reports.filter((file) => !existsSync(join(shell.checkout, file)))).toEqual([]);
    },
    commandMs,
  );
});
