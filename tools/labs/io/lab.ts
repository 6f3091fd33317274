import { availableParallelism, loadavg } from 'node:os';
import { z } from 'zod';
import type { Act, Lab, Step, Verdict } from '../shared/lab.js';
import { modelNames, type ModelName } from './io-models.js';
import { measureModel, type LimitedModel, type Measurement, type RefusedModel } from './measure-model.js';
import { readMaxOpenFiles } from './open-files.js';

export interface IoResult {
  readonly measurements: readonly Measurement[];
  readonly limited: readonly LimitedModel[];
  readonly refused: readonly RefusedModel[];
  readonly cores: number;
  /** Of the last minute, at the end. Above the number of cores, other programs have disturbed the figures. */
  readonly loadAverage: number;
}

/** A model with its figure. */
export interface ModelFigure {
  readonly model: ModelName;
  readonly value: number;
}

export type IoEvent =
  | Step<'start-server', { readonly model: ModelName }>
  | Step<'measure', { readonly model: ModelName; readonly connections: number }>
  | Act<'measurement', Measurement>
  | Act<'limited', LimitedModel>
  | Act<'refused', RefusedModel>
  | Verdict<'echoes', { readonly echoes: number; readonly wrong: number; readonly missing: number }>
  | Verdict<'crash', RefusedModel>
  /** CPU for an echo in microseconds. */
  | Verdict<'cpu', { readonly connections: number; readonly min: ModelFigure; readonly max: ModelFigure }>
  /** Shares of a core. */
  | Verdict<'idle', { readonly connections: number; readonly min: ModelFigure; readonly max: ModelFigure }>;

const params = z.strictObject({
  connections: z.array(z.int().min(1).max(20_000)).min(1).max(6).default([1, 100, 1_000]),
  models: z
    .array(z.enum(modelNames))
    .min(1)
    .default([...modelNames]),
  seconds: z.number().min(0.1).max(60).default(0.3).meta({ unit: 's' }),
});

/** Compares ways to wait for many connections. It needs no shop. */
export const ioLab: Lab<typeof params, IoEvent, IoResult> = {
  id: 'io',
  params,
  needs: [],

  async run(host, { connections, models, seconds }, emit) {
    const measurements: Measurement[] = [];
    const limited: LimitedModel[] = [];
    const refused: RefusedModel[] = [];
    const maxOpenFiles = readMaxOpenFiles();
    for (const model of models) {
      emit({ kind: 'step', code: 'start-server', model });
      await measureModel(
        host,
        { model, connections, seconds, maxOpenFiles },
        {
          begin: (count) => emit({ kind: 'step', code: 'measure', model, connections: count }),
          measured(measurement) {
            measurements.push(measurement);
            emit({ kind: 'act', code: 'measurement', ...measurement });
          },
          limited(one) {
            limited.push(one);
            emit({ kind: 'act', code: 'limited', ...one });
          },
          refused(one) {
            refused.push(one);
            emit({ kind: 'act', code: 'refused', ...one });
          },
        },
      );
    }
    const [loadAverage = 0] = loadavg();
    return { measurements, limited, refused, cores: availableParallelism(), loadAverage };
  },

  judge({ measurements, refused }) {
    const sum = (of: (one: Measurement) => number): number =>
      measurements.reduce((total, one) => total + of(one), 0);
    const [wrong, missing] = [sum((one) => one.wrong), sum((one) => one.missing)];
    const echoes = sum((one) => one.echoes);
    const crashes = refused.filter(({ refusal }) => refusal.code === 'crash');
    return [
      { kind: 'verdict', code: 'echoes', ok: echoes > 0 && wrong + missing === 0, echoes, wrong, missing },
      ...crashes.map((one) => ({ kind: 'verdict', code: 'crash', ok: false, ...one }) as const),
      ...extremesOf(measurements, 'cpu', ({ cpuUs }) => cpuUs),
      ...extremesOf(measurements, 'idle', ({ idleCpu }) => idleCpu),
    ];
  },
};

/** The models with the smallest and the largest figure, at the largest number of connections that several models reached. */
function extremesOf<Code extends 'cpu' | 'idle'>(
  measurements: readonly Measurement[],
  code: Code,
  figureOf: (measurement: Measurement) => number,
) {
  const counts = measurements.map(({ connections }) => connections);
  const shared = counts.filter((count, index) => counts.indexOf(count) !== index);
  if (shared.length === 0) return [];
  const connections = Math.max(...shared);
  const figures = measurements
    .filter((one) => one.connections === connections)
    .map((one) => ({ model: one.model, value: figureOf(one) }))
    .sort((one, other) => one.value - other.value);
  const [min] = figures;
  const max = figures.at(-1);
  return min === undefined || max === undefined
    ? []
    : [{ kind: 'verdict', code, ok: true, connections, min, max } as const];
}
