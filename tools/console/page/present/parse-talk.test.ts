import { describe, expect, it } from '@jest/globals';
import { parseTalk } from './parse-talk.js';

describe('a talk in a text file', () => {
  it('has a title, and a step for each address with the notes below it', () => {
    const text = '# Three outcomes\n\n/\nBuy two mugs.\nThe order succeeds.\n\n/stages/4?theme=dark\n';
    expect(parseTalk(text)).toEqual({
      title: 'Three outcomes',
      steps: [
        { address: '/', notes: 'Buy two mugs. The order succeeds.' },
        { address: '/stages/4?theme=dark', notes: '' },
      ],
    });
  });

  it('begins a paragraph of the notes after an empty line', () => {
    expect(parseTalk('/\nPressure.\n\n\nStep.\n\n')?.steps[0]?.notes).toBe('Pressure.\nStep.');
  });

  it('marks the steps that begin without faults', () => {
    expect(parseTalk('/topology\n! heal\nAll is well.')?.steps).toEqual([
      { address: '/topology', notes: 'All is well.', heals: true },
    ]);
  });

  it('is rejected without an address, for example if it is another file', () => {
    expect(parseTalk('<html>nothing</html>')).toBeUndefined();
  });
});
