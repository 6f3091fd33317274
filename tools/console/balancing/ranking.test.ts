import { expect, test } from '@jest/globals';
import { noLatencies, recordLatency } from '#contract/console/latencies.js';
import { withSentence } from './ranking-texts.js';
import { rank } from './ranking.js';

const instances = [
  ...['a', 'b'].map((name) => ({ name, service: 'inventory' })),
  ...['c', 'd'].map((name) => ({ name, service: 'account' })),
];
const slowFault = { name: 'b', verb: 'slow', what: 'slow 200 ms', byMs: 200 };

/** A round of 200 requests, of which `toFaulty` percent reach instance b, and `slow` percent take `slowMs`. */
function round(strategy, toFaulty, options = {}) {
  const { slow = toFaulty, failed = 0, fastMs = 5, slowMs = 260, ...others } = options;
  const { faults = [slowFault], scenario = 'hot-sku', ...setting } = others;
  const latencies = noLatencies();
  for (let request = 0; request < 2 * (100 - failed); request++)
    recordLatency(latencies, request < 2 * slow ? slowMs : fastMs);
  const balancing = { frontDoor: strategy, grpc: 'round-robin', weights: {}, ...setting };
  const handled = { a: 2 * (100 - toFaulty), b: 2 * toFaulty };
  return {
    conditions: { stage: 10, load: { scenario, rate: 100 }, strategy, balancing, faults },
    tally: { durationMs: 2_000, latencies, failed: 2 * failed, handled },
    queued: 0,
  };
}

const times = (count, ...args) => Array.from({ length: count }, () => round(...args));
const baseline = (options) => times(2, 'round-robin', 50, { slow: 0, faults: [], ...options });
const rankAll = (...parts) => withSentence(rank(parts.flat(), parts.flat().at(-1).conditions, instances));
const [roundRobin, randomTwo] = [round('round-robin', 50), times(2, 'random-two', 6)];

test.each([
  [
    'close figures share the win',
    [times(2, 'least-conn', 9), randomTwo],
    'winner',
    ['random-two', 'least-conn'],
  ],
  ['a single round wins nothing', [round('least-conn', 5), randomTwo], 'noise', ['least-conn']],
  ['equal figures have no winner', [times(3, 'weighted', 49)], 'tie', []],
  ['a strategy does not beat itself', [times(2, 'round-robin', 5)], 'open', []],
  ['other faults do not count', [times(2, 'least-conn', 5, { faults: [] }), roundRobin], 'open', []],
  [
    'the luck of a single client does not count',
    [times(2, 'ip-hash', 0), randomTwo],
    'winner',
    ['random-two'],
  ],
  ['a close loser needs three rounds', [times(2, 'least-conn', 25), randomTwo], 'noise', ['least-conn']],
  ['three rounds decide a close case', [times(3, 'least-conn', 25), randomTwo], 'winner', ['random-two']],
  ['a lucky hash shares no star', [times(3, 'ip-hash', 9), randomTwo], 'winner', ['random-two']],
  ['a lucky hash wins nothing alone', [times(3, 'consistent-hash', 9)], 'open', []],
  ['an unlucky hash makes no winner', [roundRobin, times(3, 'ip-hash', 90)], 'open', []],
  ['noise makes no loser', [times(3, 'least-conn', 45, { slow: 98 }), randomTwo], 'noise', ['least-conn']],
  ['noise makes no winner', [times(3, 'round-robin', 50, { slow: 95 }), times(2, 'weighted', 50)], 'tie', []],
  [
    'two calm rounds outvote a noisy round',
    [round('least-conn', 27, { slow: 52 }), times(2, 'least-conn', 7), randomTwo],
    'winner',
    ['random-two', 'least-conn'],
  ],
  [
    'a shop that is slow without a fault has no winner',
    [baseline({ slow: 30 }), randomTwo],
    'overloaded',
    [],
  ],
  ['a cold start is forgiven', [baseline({ slow: 60 }), baseline(), randomTwo], 'winner', ['random-two']],
])('%s', (_name, others, verdict, noted) => {
  const ranking = rankAll(roundRobin, ...others);
  const names = ranking.settings
    .filter(({ note }) => note === 'best' || note === 'close')
    .map(({ conditions }) => conditions.strategy);
  expect([ranking.verdict, names]).toEqual([verdict, noted]);
});

test('the sentence calls a lucky split luck', () => {
  const { settings, sentence } = rankAll(
    roundRobin,
    times(2, 'ip-hash', 30),
    round('consistent-hash', 70),
    randomTwo,
  );
  expect(settings.map(({ note }) => note)).toEqual(['best', undefined, 'lucky', 'unlucky']);
  expect(sentence.en).toMatch(/^random-two wins.* ip-hash cannot see load: the low share was luck\.$/);
  expect(sentence.zh).toContain('运气');
});

test('a hash is luck only in the layer that chooses the slow instance', () => {
  const notesOf = (...args) => rankAll(times(2, ...args)).settings.map(({ note }) => note);
  expect(notesOf('round-robin', 20, { scenario: 'order', grpc: 'consistent-hash' })).toEqual(['lucky']);
  expect(notesOf('ip-hash', 20, { scenario: 'order', grpc: 'ewma' })).toEqual([undefined]);
  expect(notesOf('consistent-hash', 20, { weights: { b: 25 } })).toEqual([undefined]);
});

test.each([
  ['the load misses its service', { faults: [{ ...slowFault, name: 'c' }] }],
  ['its weight is small', { weights: { a: 400, b: 10 } }],
  ['the weights adapt', { adaptive: true }],
  ['it is paused', { faults: [slowFault, { name: 'b', verb: 'pause', what: 'pause' }] }],
  ['the gRPC strategy avoids it', { scenario: 'order', grpc: 'ewma' }],
])('it is no luck that a slow instance gets no traffic if %s', (_name, options) => {
  const { settings, sentence } = rankAll(times(2, 'ip-hash', 0, options));
  expect([settings[0].note, sentence]).toEqual([undefined, undefined]);
});

test('the sentence says that the load misses the slow instance', () => {
  const options = { slow: 0, faults: [{ ...slowFault, name: 'c' }] };
  expect(rankAll(round('round-robin', 50, options), round('ip-hash', 50, options)).sentence.en).toContain(
    'the load does not reach c',
  );
});

test('too little load is no tie', () => {
  const light = [roundRobin, round('least-conn', 48)].map((one) => ({
    ...one,
    tally: { ...one.tally, durationMs: 33_000 },
  }));
  expect(rankAll(light)).toMatchObject({
    verdict: 'underloaded',
    sentence: { en: expect.stringMatching(/^Cannot tell/) },
  });
});

test('fast failures do not win against slow responses', () => {
  expect(rankAll(roundRobin, times(2, 'least-conn', 15, { slow: 0, failed: 15 })).verdict).not.toBe('winner');
});

test('the limit for a slow request follows the shop without a fault, and a short delay', () => {
  const shortDelay = { faults: [{ ...slowFault, byMs: 50 }], slowMs: 55 };
  expect(rankAll(baseline(), roundRobin).slowLimitMs).toBe(100);
  expect(rankAll(baseline({ fastMs: 120 }), round('round-robin', 50, { fastMs: 120 }))).toMatchObject({
    slowLimitMs: 200,
    settings: [{ badShare: 0.5 }],
  });
  expect(rankAll(baseline(), round('round-robin', 50, shortDelay)).settings[0].badShare).toBe(0.5);
});

test('the sentence names the winners by the setting that differs, and gives the reason', () => {
  const sentenceOf = (...rounds) => rankAll(...rounds).sentence.en.replaceAll('\u00a0', ' ');
  expect(sentenceOf(roundRobin, randomTwo, times(2, 'least-conn', 5))).toBe(
    'least-conn and random-two win: they see the queue at b, and send it only 6 % of the traffic; round-robin sends it 50 %.',
  );
  const orders = { scenario: 'order' };
  expect(
    sentenceOf(
      round('round-robin', 50, { ...orders, slow: 90 }),
      times(2, 'round-robin', 3, { ...orders, grpc: 'ewma' }),
    ),
  ).toMatch(/^gRPC ewma wins: it remembers that b is slow.*; gRPC round-robin sends it 50 %/);
  const failing = { faults: [{ name: 'b', verb: 'fail', what: 'fail' }], slow: 0 };
  expect(
    sentenceOf(
      round('round-robin', 50, { ...failing, failed: 50 }),
      times(2, 'round-robin', 0, { ...failing, eject: true }),
    ),
  ).toMatch(/^round-robin \+ ejection wins: it takes the failing b out/);
});
