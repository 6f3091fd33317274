import { expect, it } from '@jest/globals';
import { samplerOf } from './sampler.js';

function describeSampler(name, ratio) {
  const warnings = [];
  const sampler = samplerOf(name, ratio, (message) => warnings.push(message));
  return [sampler.toString().split(',')[0], ...warnings];
}

it.each([
  [undefined, undefined, 'ParentBased{root=AlwaysOnSampler'],
  ['always_on', undefined, 'AlwaysOnSampler'],
  [' ALWAYS_OFF ', undefined, 'AlwaysOffSampler'],
  ['traceidratio', 0.25, 'TraceIdRatioBased{0.25}'],
  ['parentbased_always_off', undefined, 'ParentBased{root=AlwaysOffSampler'],
  ['parentbased_traceidratio', 0, 'ParentBased{root=TraceIdRatioBased{0}'],
  ['parentbased_traceidratio', undefined, 'ParentBased{root=TraceIdRatioBased{1}'],
])('reads %s with the argument %s', (name, ratio, expected) => {
  expect(describeSampler(name, ratio)).toEqual([expected]);
});

it('warns of an invalid value, and keeps all traces', () => {
  expect(describeSampler('xray', 1)).toEqual([
    'ParentBased{root=AlwaysOnSampler',
    'OTEL_TRACES_SAMPLER is ignored: the shop does not know xray',
  ]);
  expect(describeSampler('traceidratio', 10)).toEqual([
    'TraceIdRatioBased{1}',
    'OTEL_TRACES_SAMPLER_ARG is ignored: it must be from 0 to 1',
  ]);
});
