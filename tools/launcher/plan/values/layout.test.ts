import { describe, expect, it } from '@jest/globals';
import { chartFolder } from '../../repository.js';
import { mergeValues, readValues, type Values } from '../topology.js';
import { layoutOf } from './layout.js';
import { noticesWithoutEffect } from './without-effect.js';

function separateAt(stage: number): Values {
  const values = { ...readValues(chartFolder, stage) };
  return mergeValues(values, { postgres: { layout: 'separate' } }) as unknown as Values;
}

describe('postgres.layout', () => {
  it.each([1, 7, 8, 10])('is shared by default at stage %i', (stage) => {
    expect(layoutOf(readValues(chartFolder, stage))).toBe('shared');
  });

  it.each([8, 9, 10])('separates the clusters at stage %i', (stage) => {
    expect(layoutOf(separateAt(stage))).toBe('separate');
    expect(noticesWithoutEffect(['postgres.layout'], separateAt(stage))).toEqual([]);
  });

  it.each([1, 7])('is accepted without effect at stage %i', (stage) => {
    expect(layoutOf(separateAt(stage))).toBe('shared');
    expect(noticesWithoutEffect(['postgres.layout'], separateAt(stage))).toEqual([
      'No effect, because the monolith keeps all data in one database below stage 8: postgres.layout',
    ]);
  });
});
