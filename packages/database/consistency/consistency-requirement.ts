import {
  consistencyLevels,
  readYourWritesStrategies,
  type ConsistencyLevel,
  type ReadYourWrites,
} from '#contract/choices.js';
import { findName } from '#input/names.js';
import type { ConsistencyConfig } from '../config.js';
import { Problem } from '#contract/errors/problem.js';

/** The consistency level that a request requires of its reads. */
export interface ConsistencyRequirement {
  readonly level: ConsistencyLevel;
  /** Used by `read-your-writes` only. */
  readonly strategy: ReadYourWrites;
}

const parts = /^\s*([^;\s]+)\s*(?:;\s*strategy\s*=\s*([^;\s]+)\s*)?$/i;

/**
 * @param header `X-Consistency`: LEVEL, or read-your-writes;strategy=STRATEGY; undefined for the default
 * @throws Problem `unknown-consistency`, which lists the valid levels
 */
export function parseRequirement(
  header: string | undefined,
  defaults: Pick<ConsistencyConfig, 'level' | 'readYourWrites'>,
): ConsistencyRequirement {
  if (header === undefined) return { level: defaults.level, strategy: defaults.readYourWrites };
  const [, levelName, strategyName] = parts.exec(header) ?? [];
  const level = named(consistencyLevels, levelName);
  const strategy =
    strategyName === undefined ? defaults.readYourWrites : named(readYourWritesStrategies, strategyName);
  const misplaced = strategyName !== undefined && level !== 'read-your-writes';
  if (level === undefined || strategy === undefined || misplaced) throw unknownConsistency();
  return { level, strategy };
}

/** The value of the header `X-Consistency`. */
export function formatRequirement({ level, strategy }: ConsistencyRequirement): string {
  return level === 'read-your-writes' ? `${level};strategy=${strategy}` : level;
}

function named<Name extends string>(names: readonly Name[], text: string | undefined): Name | undefined {
  return findName(text ?? '', names);
}

function unknownConsistency(): Problem {
  const message =
    `must be one of ${consistencyLevels.join(', ')}; read-your-writes may name a strategy, as in ` +
    `read-your-writes;strategy=token (${readYourWritesStrategies.join(', ')})`;
  return new Problem('unknown-consistency', `X-Consistency ${message}`, {
    errors: [{ field: 'X-Consistency', message }],
  });
}
