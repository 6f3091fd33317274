import { describe, expect, it } from '@jest/globals';
import { stories } from '#protocols/trace/stories-for-test.js';
import { chineseLabels, englishLabels, labelsOf } from './labels.js';
import { fitRows, layOutSteps, widthOf, type Label, type Layout, type Sizes } from './layout.js';
import { pictureOf } from './picture.js';
import { layOutTime, spanOf } from './time-layout.js';

/** The part of a page of 1280 × 720 that scrolls, without the names of the lanes. */
const view = { width: 1_200, height: 497, rem: 18, isPresenting: false };
const pictures = Object.values(stories).map((story) => pictureOf(story().events));
const crash = pictureOf(stories['2pc-coordinator-crashes-after-the-decision']?.().events ?? []);

function boxOf({ x, y, anchor, text }: Label, { font }: Sizes) {
  const width = widthOf(text, font);
  const left = anchor === 'start' ? x : x - width;
  return { left, right: left + width, top: y - font * 0.6, bottom: y + font * 0.6 };
}

const shownLabels = ({ steps }: Layout): Label[] =>
  steps.flatMap(({ label }) => (label === undefined || label.isCovered === true ? [] : [label]));

describe('one row for each step', () => {
  it('a two-phase commit with a crash fits into a page of 1280 × 720', () => {
    const sizes = fitRows(crash.rows.length, [crash], view);
    const { height } = layOutSteps(crash, sizes, (step) => labelsOf(step, englishLabels));
    expect(height).toBeLessThanOrEqual(view.height);
    expect(sizes.font).toBeGreaterThan(12);
  });

  it('texts stay between the times and the right edge, in both languages', () => {
    for (const picture of pictures)
      for (const words of [englishLabels, chineseLabels]) {
        const sizes = fitRows(picture.rows.length, [picture], view);
        const layout = layOutSteps(picture, sizes, (step) => labelsOf(step, words));
        for (const label of shownLabels(layout)) {
          const { left, right } = boxOf(label, sizes);
          expect(left).toBeGreaterThanOrEqual(layout.timesX);
          expect(right).toBeLessThanOrEqual(view.width);
        }
      }
  });

  it('the smallest text of a presentation has 20 px at 1280 × 720', () => {
    const { font } = fitRows(90, [crash], { ...view, rem: 25, isPresenting: true });
    expect(font).toBeGreaterThanOrEqual(20);
  });
});

describe('true time', () => {
  const sizes = { width: view.width, font: 14, rowHeight: 18 };

  it('keeps the distances, and draws messages downwards', () => {
    const layout = layOutTime(crash, sizes, { height: 497, spanUs: spanOf(crash) }, (step) =>
      labelsOf(step, englishLabels),
    );
    const [first, before, after] = [0, 12, 13].map((index) => layout.steps[index]?.y ?? 0);
    // The takeover comes 1.3 s after the crash, and everything before it takes 10 ms.
    expect((after ?? 0) - (before ?? 0)).toBeGreaterThan(50 * ((before ?? 0) - (first ?? 0)));
    for (const { line } of layout.steps) if (line) expect(line.y2).toBeGreaterThanOrEqual(line.y1);
  });

  it('shows no two texts at the same place', () => {
    for (const picture of pictures) {
      const time = { height: 497, spanUs: spanOf(picture) };
      const labels = shownLabels(
        layOutTime(picture, sizes, time, (step) => labelsOf(step, englishLabels)),
      ).map((label) => boxOf(label, sizes));
      labels.forEach((a, index) => {
        for (const b of labels.slice(index + 1))
          expect(a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom).toBe(false);
      });
    }
  });
});
