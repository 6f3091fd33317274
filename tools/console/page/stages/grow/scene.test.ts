import { expect, it } from '@jest/globals';
import { countOf, liveScene, recordedScene } from './scene.js';

const step = (to, ...states) => ({
  from: to - 1,
  to,
  phases: ['start', 'switch', 'open'].map((name, index) => ({
    name,
    state: states[index] ?? 'done',
    durationMs: 1_000,
  })),
});

it('follows the step in progress, and shows earlier steps of the run as done', () => {
  const steps = [step(7), step(8, 'running', 'waiting', 'waiting'), step(9, 'waiting', 'waiting', 'waiting')];
  const run = { state: 'running', stage: 7, to: 9, steps };
  expect(liveScene(run, 9)).toMatchObject({ state: 'running', stage: 7, step: { to: 8 } });
  expect(liveScene({ ...run, state: 'failed' }, 7)).toMatchObject({ state: 'done', step: { to: 7 } });
  expect([liveScene(run, 6), liveScene(run, 10)]).toEqual([undefined, undefined]);
});

it('shows a run that fails after its last phase as failed', () => {
  expect(liveScene({ state: 'failed', stage: 8, to: 8, steps: [step(8)] }, 8).state).toBe('failed');
});

it('counts the processes of a live phase, and not the final ones of a recorded phase', () => {
  const details = ['3 of 12 processes', '7 of 45 tables, 1,200 rows', 'waiting for session 4 of 9', ''];
  expect(details.map((detail) => countOf({ detail }))).toEqual(['3 / 12', '7 / 45', '', '']);
  const recorded = { ...step(8), phases: [{ name: 'copy', detail: '45 of 45 tables', durationMs: 1_000 }] };
  expect(countOf(recordedScene(recorded, 500).step.phases[0])).toBe('');
});

it('replays a step at its own pace, and changes the picture at the switch', () => {
  const scenes = [0, 1_500, 2_000, 3_000].map((atMs) => recordedScene(step(8), atMs));
  expect(scenes.map(({ state, stage }) => `${state} ${stage}`)).toEqual([
    'running 7',
    'running 7',
    'running 8',
    'done 8',
  ]);
  expect(scenes[1].step.phases.map(({ state }) => state)).toEqual(['done', 'running', 'waiting']);
});
