import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';

import { ruledOut, type GuaranteedLevel } from './guarantees.js';
import { type Operation, judge, read, write } from './history-for-test.js';

/** Next operation of a client. `point` is the time of its effect, as a share of its duration. */
interface Draw {
  readonly client: number;
  readonly writes: boolean;
  readonly key: number;
  readonly pause: number;
  readonly takes: number;
  readonly point: number;
  readonly lag: number;
}

const clients = 4;
const keys = ['w', 'x', 'y', 'z'];

const draws = fc.array(
  fc.record<Draw>({
    client: fc.nat(clients - 1),
    writes: fc.boolean(),
    key: fc.nat(keys.length - 1),
    pause: fc.integer({ min: 1, max: 5 }),
    takes: fc.integer({ min: 2, max: 20 }),
    point: fc.double({ min: 0.01, max: 0.99, noNaN: true }),
    lag: fc.integer({ min: 0, max: 60 }),
  }),
  { maxLength: 80 },
);

/** Entry in the log of the primary, which covers all keys. A replica shows a prefix of this log. */
interface Entry {
  readonly at: number;
  readonly key: string;
  readonly version: number;
}

type Level = Exclude<GuaranteedLevel, 'read-your-writes' | 'monotonic'>;

/**
 * History of a shop with one log. A write takes effect at one moment. A read shows a prefix of the log: up to
 * its own moment (strong), up to any earlier one (eventual), or at least up to its session token (causal). Each
 * client writes only the key with its own number.
 */
function history(drawn: readonly Draw[], level: Level): Operation[] {
  const operations: Operation[] = keys.map((key, index) => write(`client-${index}`, key, 0, [0, 1]));
  const freeAt = Array<number>(clients).fill(2);
  const versions = Array<number>(clients).fill(0);
  const timed = drawn.map((draw) => {
    const startedAt = (freeAt[draw.client] ?? 0) + draw.pause;
    const endedAt = startedAt + draw.takes;
    freeAt[draw.client] = endedAt;
    return { ...draw, startedAt, endedAt, at: startedAt + draw.point * draw.takes };
  });
  const log: Entry[] = [];
  for (const { client, writes, at, startedAt, endedAt } of timed) {
    if (!writes) continue;
    const version = (versions[client] ?? 0) + 1;
    versions[client] = version;
    const key = keys[client] ?? '';
    log.push({ at, key, version });
    operations.push(write(`client-${client}`, key, version, [startedAt, endedAt]));
  }
  const tokens = Array<number>(clients).fill(0);
  for (const { client, writes, key, at, startedAt, endedAt, lag } of timed) {
    const token = tokens[client] ?? 0;
    const upTo = writes || level === 'strong' ? at : Math.max(at - lag, level === 'causal' ? token : 0);
    tokens[client] = Math.max(token, upTo);
    if (writes) continue;
    const name = keys[key] ?? '';
    const shown = log.filter((entry) => entry.key === name && entry.at <= upTo);
    const version = Math.max(0, ...shown.map((entry) => entry.version));
    operations.push(read(`client-${client}`, name, version, [startedAt, endedAt]));
  }
  return operations;
}

test('a linearizable history has no anomaly', async () => {
  await fc.assert(
    fc.property(draws, (drawn) => {
      expect(judge(history(drawn, 'strong')).readsWithAnyOf(ruledOut.strong)).toBe(0);
    }),
  );
});

test('reads from replicas that have reached the session token keep all session guarantees', async () => {
  await fc.assert(
    fc.property(draws, (drawn) => {
      expect(judge(history(drawn, 'causal')).readsWithAnyOf(ruledOut.causal)).toBe(0);
    }),
  );
});

test('reads from any replica return only written versions, and some are stale', async () => {
  let stale = 0;
  await fc.assert(
    fc.property(draws, (drawn) => {
      const checker = judge(history(drawn, 'eventual'));
      expect(checker.readsWithAnyOf(ruledOut.eventual)).toBe(0);
      stale += checker.readsWithAnyOf(ruledOut.causal);
    }),
  );
  expect(stale).toBeGreaterThan(0);
});

test('a single stale read in a linearizable history is the only finding', async () => {
  await fc.assert(
    fc.property(draws, fc.nat(), (drawn, choice) => {
      const clean = history(drawn, 'strong');
      const acknowledged = (key: string, before: number): number =>
        Math.max(
          ...clean.flatMap((one) =>
            one.kind === 'write' && one.endedAt < before
              ? one.versions.filter((written) => written.key === key).map(({ version }) => version)
              : [],
          ),
        );
      const candidates = clean.filter(
        (one) => one.kind === 'read' && acknowledged(one.key, one.startedAt) > 0,
      );
      const chosen = candidates[choice % candidates.length];
      fc.pre(chosen?.kind === 'read');
      const put = { ...chosen, version: acknowledged(chosen.key, chosen.startedAt) - 1 };
      const { anomalies, findings } = judge(clean.map((one) => (one === chosen ? put : one))).report();
      expect(anomalies.stale).toBe(1);
      expect(findings).toHaveLength(1);
      expect(findings[0]).toMatchObject({ session: put.session, startedAt: put.startedAt });
    }),
  );
});
