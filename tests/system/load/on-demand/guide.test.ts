import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { guideWalks } from '../../../support/guide-walks.js';
import { readCommands } from '../../../support/manual-commands.js';
import { commandMs, isTooBusy, ReaderShell } from '../../../support/reader-shell.js';
import { waitUntil } from '../../e2e/wait-until.js';

describe.each(Object.entries(guideWalks))('%s', (_, { start, sections }) => {
  let shell;

  beforeAll(async () => {
    shell = await ReaderShell.create();
    const started = start && shell.run(start);
    if (started && started.status !== 0) throw new Error(started.output);
  }, commandMs);
  afterAll(() => shell.remove(), commandMs);

  describe.each(sections.map(([page, heading, ...steps]) => ({ page, heading, steps })))(
    '$page, "$heading":',
    ({ page, heading, steps }) => {
      const lines = readCommands(page)
        .filter((command) => command.heading === heading)
        .map(({ line }) => line);

      test.each(steps.map((step, index) => [lines[index] ?? 'false # the page lacks a command', step]))(
        '%s',
        async (line, step) => {
          const { shows, exitCode = 0, after } = 'shows' in step ? step : { shows: step };
          if (after)
            await waitUntil(`${after[1]}`, 120_000, () => after[1].exec(shell.run(after[0]).output)?.[0]);
          const result = shell.run(line);
          const isExpected = result.status === exitCode || isTooBusy(line, result);
          expect(isExpected ? '' : `exit code ${result.status}\n${result.output}`).toBe('');
          expect(result.output).toMatch(shows);
        },
        commandMs,
      );
    },
  );
});
