import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { expectGenerated } from '../../../../tests/support/run/expect-generated.js';
import type { ProtocolEvent } from '../protocol-event.js';
import { drawDiagram } from './diagram.js';
import { Story } from '../story-for-test.js';
import { stories } from '../stories-for-test.js';

/** Draws events written by hand. `UPDATE=1` rewrites the drawings in golden/; review the difference. */
const folder = path.resolve(import.meta.dirname, '../../../../../packages/protocols/trace/diagram/golden');

describe('a space-time diagram', () => {
  it.each(Object.keys(stories))('%s', (name) => {
    const file = path.join(folder, `${name}.txt`);
    const drawn = drawDiagram(stories[name]?.().events ?? []);
    expectGenerated(file, drawn);
  });

  it('does not depend on the order of the events, and has at most 120 columns', () => {
    for (const story of Object.values(stories)) {
      const { events } = story();
      const drawn = drawDiagram(events);
      expect(drawDiagram([...events, ...events].reverse())).toBe(drawn);
      for (const line of drawn.split('\n')) expect(line.length).toBeLessThanOrEqual(120);
    }
  });

  it('never shows a receipt before its sending, even if the clocks differ', () => {
    const at = (process: string, atUs: number, what: ProtocolEvent['what']): ProtocolEvent => ({
      gid: 'g',
      process,
      atUs,
      what,
    });
    const drawn = drawDiagram([
      at('inventory-1', 500, {
        kind: 'received',
        message: 'prepare',
        from: 'coordinator-1',
        sentAtUs: 1_000,
      }),
      at('inventory-1', 600, { kind: 'did', branch: 0, state: 'prepared', setSize: 12 }),
      at('coordinator-1', 1_000, { kind: 'sent', message: 'prepare', to: 'inventory-1' }),
    ]);
    expect(drawn.split('\n').slice(1, 3)).toEqual([
      expect.stringMatching(/├─ prepare ─+▶│/),
      expect.stringMatching(/● prepared, batch of 12/),
    ]);
  });

  it('combines the repeated hits of a fault into one line', () => {
    const story = new Story().log('coordinator-1', 'begin');
    for (let time = 0; time < 40; time++) {
      story.addEvent('coordinator-1', {
        kind: 'fault',
        point: 'coordinator.decision.before-log',
        action: 'error',
      });
      story.after(99.9);
    }
    const lines = drawDiagram(story.log('coordinator-1', 'commit', true).events).split('\n');
    expect(lines.slice(2, 4)).toEqual([
      expect.stringMatching(
        /^ {5}0\.1 {2}↯ error at coordinator\.decision\.before-log, 40 times until 3900\.1$/,
      ),
      expect.stringMatching(/▪ log commit!/),
    ]);
  });

  it('reports that no event was recorded', () => {
    expect(drawDiagram([])).toBe('(nothing was recorded)\n');
  });

  it('uses colours only on request', () => {
    const { events } = new Story().log('coordinator-1', 'commit', true);
    expect(drawDiagram(events)).not.toContain('\u001b');
    expect(drawDiagram(events, { colour: true })).toContain('\u001b[1m▪');
  });
});
