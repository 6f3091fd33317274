import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect } from '@jest/globals';
import type { Evolution } from '#contract/console/evolution.js';
import { repositoryRoot } from '#launcher/repository.js';
import { formatFigure } from '#rendering/figure-text.js';
import { stagesOf, stateNames, tileAt, withThroughput } from '#rendering/matrix.js';
import { itIf } from '../../support/run/it-if.js';
import type { ConsoleUnderTest } from './describe-console.js';
import { expectReadableEverywhere, type Appearance } from './describe-screens.js';
import type { WatchedPage } from './watched-page.js';

const read = (name: string) =>
  JSON.parse(readFileSync(path.join(repositoryRoot, `tools/console/page/recorded/${name}.json`), 'utf8'));
export const recording = read('evolution') as Evolution;
const rows = withThroughput(recording.matrix, read('comparisons'));
const countCells = (shown: typeof rows): number => shown.flatMap(({ cells }) => cells).length;

/** The matrix of the Stages screen, with the recorded figures. */
export function describeMatrix(console: () => ConsoleUnderTest, { theme, language }: Appearance): void {
  const itIfRecorded = itIf(recording.matrix.length > 0);
  let watched: WatchedPage;
  const open = async (query: string) => {
    watched = await console().openPage(`/stages?theme=${theme}&lang=${language}${query}`);
    await watched.page.locator('[data-cell]').first().waitFor();
    return watched.page;
  };
  afterEach(() => watched.close());

  itIfRecorded('shows every change and its legend on one projector screen, and loads no run', async () => {
    const page = await open('&present&rows=memory');
    const shown = await page.locator('[data-cell]').allInnerTexts();
    const tiles = rows.flatMap((row) => row.cells.map(({ stage }) => tileAt(row, stage)));
    expect(shown.map((text) => text.split('\n').at(-1))).toEqual(tiles.map(({ figure = '' }) => figure));
    const statesOf = async (selector: string): Promise<Set<string>> => {
      const classes = await page
        .locator(selector)
        .evaluateAll((all) => all.flatMap((one) => [...one.classList]));
      return new Set(classes.filter((name) => name in stateNames));
    };
    expect(await statesOf('.ratings .rating')).toEqual(await statesOf('.matrix td'));
    for (const stage of stagesOf(rows).slice(1))
      expect(await page.locator(`.matrix .cured[data-stage="${stage}"]`).count()).toBeGreaterThan(0);
    expect(await watched.look()).toMatchObject({
      hiddenWidth: 0,
      hiddenHeight: 0,
      overlaps: [],
      smallTexts: [],
    });
    const loaded = await page.evaluate<string[]>(
      `performance.getEntriesByType('resource').map(({ name }) => name)`,
    );
    expect(loaded.filter((url) => url.includes('/recording/'))).toEqual([]);
    if (language === 'zh')
      expect(
        (await page.locator('.matrix [scope=row]').allInnerTexts()).filter((text) => /^\w/.test(text)),
      ).toEqual([]);
  });

  itIfRecorded('opens the whole matrix at an address that names an unknown row and cell', async () => {
    const page = await open('&present&rows=unknown&cell=unknown-8');
    expect(await page.locator('[data-cell]:visible').count()).toBe(countCells(rows));
    expect(watched.problems).toEqual([]);
  });

  itIfRecorded('reveals the rows up to the one that the address names', async () => {
    const page = await open(`&present&rows=${rows[1]!.id}`);
    expect(await page.locator('[data-cell]:visible').count()).toBe(countCells(rows.slice(0, 2)));
  });

  itIfRecorded('opens the comparison behind a gain in throughput', async () => {
    const page = await open('');
    await page.locator('[data-cell=throughput-2]').click();
    expect(await page.locator('.comparison-slide').getAttribute('data-step')).toBe('own-database');
  });

  itIfRecorded('shows each comparison with its rates, its ratio, its range and its command', async () => {
    const page = await open('');
    for (const { name, before, after, ratio } of read('comparisons')) {
      const textsOf = (selector: string) => page.locator(`[data-step=${name}] ${selector}`).allInnerTexts();
      expect(await textsOf('.value')).toEqual(
        [before, after].map(({ perSecond }) => formatFigure(perSecond, 'per-second')),
      );
      expect((await textsOf('.ratio'))[0].match(/\d+\.\d+/g)).toEqual(
        [ratio.median, ratio.min, ratio.max].map((value) => value.toFixed(2)),
      );
      expect(await textsOf('code')).toEqual([`npm run bench -- step ${name}`]);
    }
  });

  itIfRecorded('shows all stages on a phone, without scrolling sideways', async () => {
    const page = await open('');
    await page.setViewportSize({ width: 390, height: 844 });
    const edges = await page
      .locator('[data-cell]')
      .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().right));
    expect(Math.max(...edges)).toBeLessThanOrEqual(390);
  });

  itIfRecorded('opens the run of a cell, and from there its experiment', async () => {
    const page = await open('');
    const { id, experiment, unit, cells } = recording.matrix[0]!;
    const { stage, value } = cells.at(-1)!;
    const { course } = recording.runs.find((run) => run.experiment === experiment && run.stage === stage)!;
    await page.locator(`[data-cell=${id}-${stage}]`).click();
    const dialog = page.getByRole('dialog');
    await dialog.locator('.time-series').first().waitFor();
    expect(await dialog.locator('.cell-run > p > b').first().innerText()).toBe(formatFigure(value, unit));
    expect(await dialog.locator('.row-plot .chosen text').allTextContents()).toEqual([
      formatFigure(value, unit),
      `${stage}`,
    ]);
    expect(await dialog.locator('.step text').allTextContents()).toEqual(
      course.marks.map(({ label, zh }) => (page.url().includes('lang=zh') ? zh : label)),
    );
    expect(await watched.inaccessibleElements()).toEqual([]);
    await dialog.getByRole('link').click();
    expect(await page.locator('textarea').inputValue()).toBe(
      readFileSync(path.join(repositoryRoot, `experiments/${experiment}.yaml`), 'utf8'),
    );
    await expectReadableEverywhere(watched, language);
  });
}
