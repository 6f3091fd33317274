import { expect, it } from '@jest/globals';
import { liveScene, recordedScene } from './scene.js';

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
