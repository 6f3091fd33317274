import { describe, expect, it } from '@jest/globals';
import { stories } from '#protocols/trace/stories-for-test.js';
import { Story } from '#protocols/trace/story-for-test.js';
import { pictureOf, type Picture } from './picture.js';

const crash = (isGrouped = false): Picture =>
  pictureOf(stories['2pc-coordinator-crashes-after-the-decision']?.().events ?? [], { isGrouped });

/** The picture in letters: each lane is a column. */
function statesOf({ lanes, parts, rows }: Picture, name: string): string {
  const lane = lanes.findIndex(({ title }) => title === name);
  return rows
    .map((_, row) => parts.find((part) => part.lane === lane && part.fromRow <= row && row < part.toRow))
    .map((part) => ({ runs: '|', silent: ':', gone: '.' })[part?.state ?? 'runs'])
    .join('');
}

describe('the picture of an order', () => {
  it('numbers the steps, and shows a long time without events as one row', () => {
    const { rows, steps } = crash();
    expect(steps.map(({ number }) => number)).toEqual(steps.map((_, index) => index + 1));
    expect(rows.filter(({ kind }) => kind === 'pause')).toHaveLength(2);
    expect(rows).toHaveLength(steps.length + 2);
  });

  it('interrupts the lane of a process from its crash to its restart', () => {
    expect(statesOf(crash(), 'coordinator-1')).toMatch(/^\|{12}\.{18}\|$/);
    expect(statesOf(crash(), 'coordinator-2')).toMatch(/^\|+$/);
  });

  it('shows a paused process as silent until its next event', () => {
    const { events } = new Story()
      .message('order-1', 'coordinator-1', 'execute')
      .addEvent('coordinator-1', { kind: 'fault', point: 'coordinator.begin.before-log', action: 'pause' })
      .after(1_000)
      .log('coordinator-1', 'begin')
      .log('coordinator-1', 'end');
    expect(statesOf(pictureOf(events), 'coordinator-1')).toBe('|::||');
  });

  it('shows the locks of a branch from its vote to the decision, also at another instance', () => {
    const { events } = new Story()
      .call('coordinator-1', 'inventory-1', 'prepare', 0, 'prepared')
      .call('coordinator-1', 'inventory-2', 'commit', 0, 'committed')
      .call('coordinator-1', 'account-1', 'prepare', 1, 'prepared');
    const { lanes, bands } = pictureOf(events);
    expect(lanes.map(({ title }) => title)).toEqual([
      'coordinator-1',
      'inventory-1',
      'inventory-2',
      'account-1',
    ]);
    expect(bands).toEqual([
      { lane: 1, fromRow: 1, toRow: 4, endLane: 2 },
      { lane: 3, fromRow: 7, toRow: undefined, endLane: 3 },
    ]);
  });

  it('shows the locks of a local transaction from its first change to its commit', () => {
    const { events } = new Story()
      .addEvent('monolith', { kind: 'began', protocol: 'local' })
      .did('monolith', 0, 'applied')
      .did('monolith', 1, 'applied')
      .log('monolith', 'commit', true)
      .addEvent('monolith', { kind: 'ended', outcome: 'committed' });
    expect(pictureOf(events).bands).toEqual([{ lane: 0, fromRow: 1, toRow: 3, endLane: 0 }]);
  });

  it('has one lane for all instances of a participant, if it must be narrow', () => {
    const { events } = new Story()
      .message('order-1', 'coordinator-1', 'execute')
      .call('coordinator-1', 'inventory-1', 'prepare', 0, 'prepared')
      .call('coordinator-2', 'inventory-2', 'commit', 0, 'committed');
    const { lanes, steps } = pictureOf(events, { isGrouped: true });
    expect(lanes.map(({ title }) => title)).toEqual([
      'order-1',
      'coordinator-1',
      'coordinator-2',
      'inventory',
    ]);
    expect(steps).toHaveLength(pictureOf(events).steps.length);
  });
});
