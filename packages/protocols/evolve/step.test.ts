import { describe, expect, it } from '@jest/globals';
import { evolveMethods, phasesOf } from './phases.js';
import { begin, maxLateAttempts, maxRepairAttempts, step, type StepEffect } from './step.js';

const nameOf = (effect: StepEffect): string =>
  effect.kind === 'run' ? effect.phase : effect.kind === 'failpoint' ? effect.point : effect.kind;

/** Plays a step. `fails` gets each effect with the number of its earlier attempts. */
function play(phases, fails: (name: string, attempts: number) => 'late' | 'error' | false) {
  const done: string[] = [];
  const tried: string[] = [];
  let { state, effects } = begin(phases);
  while (effects.length > 0) {
    let failure: 'late' | 'error' | false = false;
    for (const name of effects.map(nameOf)) {
      failure = fails(name, tried.filter((one) => one === name).length);
      tried.push(name);
      if (failure) break;
      if (!name.startsWith('evolve.')) done.push(name);
    }
    const isSwitched = done.includes('switch');
    ({ state, effects } = step(
      state,
      failure
        ? { kind: 'failed', error: failure, isLate: failure === 'late', isSwitched }
        : { kind: 'succeeded' },
    ));
  }
  return { status: state.status, error: state.error, done, tried };
}

describe.each(evolveMethods)('a step by the method %s', (method) => {
  const phases = phasesOf(method, true);
  const places = play(phases, () => false).tried;
  const switchAt = places.indexOf('switch');

  it('runs its phases in order', () => {
    expect(play(phases, () => false)).toMatchObject({ status: 'done', done: phases });
  });

  it.each(places.slice(0, switchAt + 1))('is undone after a failure at %s', (place) => {
    const { status, done } = play(phases, (name) => name === place && 'error');
    expect([status, done.at(-1), done.includes('switch')]).toEqual(['undone', 'undo', false]);
  });

  it.each(places)(
    'repeats nothing that creates, and switches only in a pause with locked sources, after a timeout at %s',
    (place) => {
      const { status, done, tried } = play(
        phases,
        (name, attempts) => name === place && attempts === 0 && 'late',
      );
      for (const phase of ['prepare', 'stop', 'start', 'copy'])
        expect(tried.filter((name) => name === phase).length).toBeLessThanOrEqual(1);
      const isRepeated =
        places.indexOf(place) > switchAt || (method === 'live' && /compare|pause|fence/.test(place));
      expect(status).toBe(isRepeated ? 'done' : 'undone');
      const afterRelease = done.slice(done.lastIndexOf('release') + 1);
      const guards = phases.filter((phase) => ['pause', 'fence', 'switch'].includes(phase));
      expect(afterRelease).toEqual(expect.arrayContaining(isRepeated ? guards : ['undo']));
    },
  );

  it.each(places.slice(switchAt + 1))('is completed after a failure at %s', (place) => {
    const { status, done } = play(phases, (name, attempts) => name === place && attempts < 3 && 'error');
    expect([status, done.at(-1), done.includes('undo')]).toEqual(['done', 'clean-up', false]);
  });
});

describe('a live step', () => {
  const phases = phasesOf('live', true);

  it('ends a late pause, and locks the sources only in a new one', () => {
    const { done } = play(phases, (name, attempts) => name === 'fence' && attempts === 0 && 'late');
    expect(done.slice(4, -2)).toEqual(['pause', 'release', 'back-off', 'pause', 'fence', 'switch']);
  });

  it('is undone if every pause is late', () => {
    const { status, tried } = play(phases, (name) => name === 'pause' && 'late');
    expect([status, tried.filter((name) => name === 'pause').length]).toEqual(['undone', maxLateAttempts]);
  });

  it('is left to the next start if it cannot be undone', () => {
    const { status, tried } = play(phases, (name) => ['copy', 'undo'].includes(name) && 'error');
    expect([status, tried.filter((name) => name === 'undo').length]).toEqual(['stuck', maxRepairAttempts]);
  });

  it('gives up a blocked undo sooner, and keeps the reason of the undo', () => {
    const { status, error, tried } = play(
      phases,
      (name) => (name === 'copy' && 'error') || (name === 'undo' && 'late'),
    );
    expect([status, tried.filter((name) => name === 'undo').length]).toEqual(['stuck', 6]);
    expect(error).toBe('error The step could not be undone: late');
  });

  it('copies nothing if the data stays in place', () => {
    expect(phasesOf('live', false)).toEqual(['prepare', 'start', 'pause', 'switch', 'open', 'clean-up']);
  });
});
