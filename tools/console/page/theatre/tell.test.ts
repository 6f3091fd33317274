import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { stories } from '#protocols/trace/stories-for-test.js';
import { expectGenerated } from '../../../../tests/support/run/expect-generated.js';
import { pictureOf } from './picture.js';
import { tellStep } from './tell.js';
import { chinese } from './words/sentences-zh.js';
import { english } from './words/sentences-en.js';

const golden = path.resolve(import.meta.dirname, '../../../../../tools/console/page/theatre/golden');
const maxWords = 25;

/** `UPDATE=1` rewrites the texts in golden/; review the difference. */
describe('the steps of an order in plain words', () => {
  it.each(Object.keys(stories))('%s', (name) => {
    const picture = pictureOf(stories[name]?.().events ?? []);
    const lines = picture.steps.flatMap((step) => [
      `${step.number}. ${tellStep(picture, step, english)}`,
      `   ${tellStep(picture, step, chinese)}`,
    ]);
    const told = `${lines.join('\n')}\n`;
    const file = path.join(golden, `${name}.txt`);
    expectGenerated(file, told);
  });

  it('each sentence is short', () => {
    for (const story of Object.values(stories)) {
      const picture = pictureOf(story().events);
      for (const step of picture.steps)
        for (const sentence of tellStep(picture, step, english).split(/(?<=[.?]) /))
          expect(sentence.split(' ').length).toBeLessThanOrEqual(maxWords);
    }
  });
});
