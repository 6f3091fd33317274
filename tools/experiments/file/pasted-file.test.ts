import { expect, test } from '@jest/globals';
import { listShipped, openShipped } from './find-file.js';
import { readExperiment } from './read-experiment.js';
import { Source } from './source.js';

const forms: Readonly<Record<string, (text: string) => string>> = {
  'in a Markdown fence': (text) => `\`\`\`yaml\n${text}\`\`\`\n`,
  'with full-width colons': (text) => text.replace(/^( *(?:- )?[a-z][\w.-]*): ?/gm, '$1：'),
  'with tabs': (text) => text.replace(/^(?: {2})+/gm, (spaces) => '\t'.repeat(spaces.length / 2)),
};

test.each(Object.entries(forms))('each shipped experiment has the same content %s', (_, change) => {
  for (const { name, text } of listShipped().map(openShipped))
    expect(new Source(name, change(text)).read()).toEqual(new Source(name, text).read());
});

test('numbers may have full-width digits', () => {
  const text = 'question: Why?\nshop:\n  stage: ４\nload:\n  rate: ５０\n  duration: １０s\n';
  expect(readExperiment(new Source('x.yaml', text)).variants).toMatchObject([
    { stage: 4, load: { rate: 50, duration: 10_000 } },
  ]);
});

test('a tab among spaces gets one message, with its line', () => {
  const text = 'question: Why?\nload:\n  rate: 50\n\tduration: 10s\n';
  expect(() => new Source('x.yaml', text).read()).toThrow(/^x\.yaml:4:1: .*indented with a tab.*spaces$/);
});
