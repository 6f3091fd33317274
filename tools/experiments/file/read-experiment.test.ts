import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { Ajv } from 'ajv';
import * as fc from 'fast-check';
import { parse, stringify } from 'yaml';
import { Cleanup } from '#shop-access/cleanup.js';
import { repositoryRoot } from '#launcher/repository.js';
import { figureNames } from '../figures/catalogue.js';
import { OwnShops } from '../shop/own-shops.js';
import { roles } from '../shop/targets.js';
import { addableExamples } from './choices.js';
import { experimentsFolder, listShipped, openExperiment, openShipped } from './find-file.js';
import { readExperiment } from './read-experiment.js';
import { withCapacity } from './read-variants.js';
import { toJsonSchema, verbNames } from './schema.js';
import { InvalidExperiment, Source } from './source.js';

async function check(text: string) {
  const experiment = readExperiment(new Source('x.yaml', text));
  await new OwnShops(new Cleanup()).check(experiment);
  experiment.source.throwProblems();
  return experiment;
}

const validate = new Ajv({ allowUnionTypes: true }).compile(toJsonSchema());
const manual = readFileSync(join(repositoryRoot, 'docs/reference/experiments.md'), 'utf8');
const guide = readFileSync(join(repositoryRoot, 'docs/guide/experiments.md'), 'utf8');
const [firstExample = '', example = ''] = [...guide.matchAll(/```yaml\n(.*?)```/gs)].map(([, text]) => text);

describe('a valid file', () => {
  test("the manual's first example has its expectations", async () => {
    expect((await check(firstExample)).expectations).toHaveLength(2);
  });

  test("the manual's example has its variants, steps and bounds", async () => {
    const { variants, rounds, expectations } = await check(example);
    expect(rounds).toBe(3);
    expect(variants.map(({ name, load }) => [name, load.strategy, load.rate, load.duration])).toEqual([
      ['round-robin', 'round-robin', 100, 20_000],
      ['least-conn', 'least-conn', 100, 20_000],
    ]);
    expect(variants[1]?.values).toEqual({ services: { inventory: { replicas: 3 } } });
    expect(variants[1]?.steps).toMatchObject([
      { atMs: 5_000, action: { verb: 'slow', targets: ['inventory-2'], forMs: 10_000, byMs: 200, share: 1 } },
    ]);
    expect(expectations[2]).toMatchObject({
      variants: ['least-conn'],
      max: 15,
      figure: { figure: 'share', of: 'inventory-2', during: { fromMs: 5_000, toMs: 15_000 } },
    });
  });

  test('may be typed in any letter case, with other dashes and units', async () => {
    const typed = example
      .replace('strategy: least-conn', 'Strategy: LEAST_CONN')
      .replace('slow: inventory-2', 'SLOW: Inventory_2')
      .replace('5s-15s', '5–15 s')
      .replace('rate: 200', 'rate: "200"')
      .replace('200ms', '0.2 s')
      .replace('15%', '15 %')
      .replace('  round-robin:', '\u00a0\u00a0round-robin:');
    const [one, other] = [await check(typed), await check(example)];
    expect([one.variants, one.expectations]).toEqual([other.variants, other.expectations]);
  });

  test('a share of the capacity becomes a rate, within the limits', async () => {
    const text = 'question: q\nload: { rate: 45%, shape: spike, peak: 200 %, retry: { attempts: 5 } }';
    const { source, variants } = await check(text);
    expect(withCapacity(source, variants[0]!, 360).load).toMatchObject({ rate: 162, peak: 720 });
    source.throwProblems();
    withCapacity(source, variants[0]!, 3_000);
    expect(() => source.throwProblems()).toThrow(/:2:9: the capacity is 3000\/s, and a trial sends at most/);
  });

  test.each(addableExamples)('may add the services of %s, beside values of its own', async (name) => {
    const { variants } = await check(
      `question: q\nshop: { example: ${name}, values: { services: { order: { replicas: 1 } } } }`,
    );
    const services = variants[0]?.values['services'];
    expect(services).toMatchObject({ order: { replicas: 1 } });
    expect(Object.values(services)).toContainEqual(expect.objectContaining({ program: `examples/${name}` }));
  });

  test('adds no other folder than the listed examples, and none before stage 10', async () => {
    for (const name of ['shipping', '../services/order', 'workshop/bonus/..'])
      await expect(check(`question: q\nshop: { example: ${name} }`)).rejects.toThrow(/unknown example/);
    await expect(check('question: q\nshop: { stage: 9, example: workshop/bonus }')).rejects.toThrow(
      /needs the coordinator/,
    );
  });

  test('may switch with on and off, and the shedding at any stage', async () => {
    const { variants } = await check(
      'question: q\nshop: { stage: 1 }\nsettings: { overload: { enabled: Off } }',
    );
    expect(variants[0]?.adjustments).toMatchObject([{ change: { overload: { enabled: false } } }]);
  });

  test.each(listShipped())('%s is valid, also by the JSON Schema', async (name) => {
    const { text } = openShipped(name);
    expect((await check(text)).expectations.length).toBeGreaterThan(0);
    validate(parse(text));
    expect(validate.errors).toBeNull();
  });

  test('the JSON Schema rejects an unknown key, and its file is current (UPDATE=1 rewrites it)', () => {
    expect(validate({ question: 'q', load: { rat: 1 } })).toBe(false);
    const path = join(experimentsFolder, 'experiment.schema.json');
    const text = `${JSON.stringify(toJsonSchema(), null, 2)}\n`;
    if (process.env['UPDATE'] === '1') writeFileSync(path, text);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(JSON.parse(text));
  });

  test('the manual names every verb, role and figure', () => {
    const missing = [...verbNames, ...roles, ...figureNames].filter((word) => !manual.includes(`\`${word}`));
    expect(missing).toEqual([]);
  });
});

describe('an invalid file is refused with its line', () => {
  const bomb = Array.from(
    { length: 9 },
    (_, level) => `a${level + 1}: &a${level + 1} [${`*a${level},`.repeat(9)}]`,
  );
  const variants = Array.from({ length: 13 }, (_, index) => `v${index}: {}`).join(', ');
  test.each([
    ['lod: { rate: 1 }', /^x.yaml:2:1: unknown key "lod": did you mean load\?/],
    ['load:\n  rate: 1\n  durration: 5s', /:4:3: unknown key "durration": did you mean duration\?/],
    ['figures: [cpu]', /unknown figure "cpu": choose from requests, .*, memory$/],
    ['timeline: [{ at: 1s, scale: order }]', /unknown key "scale": choose from at, for, kill, /],
    ['timeline: [{ at: 1s, flush: redis }]', /unknown key "flush": choose from at, for, kill, /],
    ['load: { scenario: transfer }', /unknown scenario "transfer": choose from browse, search, /],
    ['timeline: [{ at: 1s, cut: order-1, to: redis }]', /unknown key "to": choose from .* from, /],
    ['timeline:\n  - at: 1s\n    partition: primary, order-1', /needs brackets: \[primary, order-1\]$/],
    ['timeline: [{ at: 1s, partition: primary, order-1 }]', /put the list in brackets/],
    ['shop: { values: { redis: { size: 1 } } }', /choose from redis.enabled, redis.maxMemoryMb$/],
    ['load: { duration: 20 }', /:2:9: duration must be a duration with its unit/],
    ['load: { retry: { hedge: 50 } }', /hedge must be a duration with its unit/],
    ['load: { retry: { hedge: 50ms, attempts: 1 } }', /needs at least 2 attempts/],
    ['load: { timeout: 1s, retry: { hedge: 1s } }', /a hedge after 1000 ms would never be sent/],
    ['load: { strategy: least-con }', /:2:9: unknown strategy "least-con": did you mean least-conn\?/],
    ['load: { scenario: { hot-skus: 1 } }', /unknown scenario "hot-skus": did you mean hot-sku\?/],
    ['load: { headers: { Host: example.com } }', /:2:9: The header Host cannot be set/],
    ['load: { url: "http://localhost:1" }', /unknown key "url"/],
    ['load: { rate: 20000, duration: 10m }', /at most 1000000 requests/],
    ['load: { duration: 10m }\nrounds: 10', /:3:1: all trials have .* the limit is 1h/],
    [
      'load: { rate: 5000, retry: { attempts: 5 } }',
      /:2:9: .* per second, and each of the 5 attempts counts/,
    ],
    ['load: { rate: 1000, duration: 5m, retry: { attempts: 5 } }', /1000000 requests, and each of the 5/],
    ['load: { retry: { key: nwe } }', /:2:18: unknown kind of key "nwe": did you mean new\?/],
    ['load: { retry: { budget: 0.1 } }', /budget must be a share/],
    ['load: { rate: 0.45 }', /:2:9: rate must be .* or a share of the capacity/],
    ['figures: [recovery-time]', /the timeline has none/],
    ['load: { pods: 2 }', /pods need a cluster/],
    [`variants: { ${variants} }`, /at most 12 variants, not 13/],
    [
      'timeline:\n  - { at: 1s, kill: inventroy-1 }',
      /:3:15: stage 10: unknown target "inventroy-1": did you mean inventory-1\?/,
    ],
    ['timeline:\n  - { at: 1s, kill: primery }', /did you mean primary\?/],
    ['timeline:\n  - { at: 1s, kill: primery, optional: true }', /no variant can take this step/],
    ['timeline:\n  - { at: 10s, kill: order-1 }', /:3:7: this step begins at 10s, not before the end/],
    ['timeline:\n  - { at: 8s, for: 3s, pause: order-1 }', /:3:15: this step lasts until 11s, after the end/],
    ['timeline:\n  - { at: 1s, kill: order-1, pause: order-2 }', /exactly one verb: not kill and pause/],
    ['timeline:\n  - { at: 1s, slow: order-1 }', /slow needs the time that it adds/],
    [
      'timeline:\n  - { at: 1s, fail: order-1, share: 0.5 }',
      /share must be a share from 1% to 100%, not 0.5/,
    ],
    ['timeline:\n  - { at: 1s, fail: redis }', /fail cannot act on redis of stage 10: it allows kill/],
    [
      'timeline:\n  - { at: 1s, slow: order-1, by: -1s }',
      /by must be a duration with its unit, from 1ms to 30s/,
    ],
    ['timeline:\n  - { at: 1s, clock: primary }', /clock needs its offset/],
    ['timeline:\n  - { at: 1s, clock: primary, by: -30 }', /by must be .* such as -30s/],
    ['timeline:\n  - { at: 1s, clock: primary, by: 400d }', /from 500ms to 365d/],
    ['timeline:\n  - { at: 1s, clock: redis, by: 1h }', /only services and PostgreSQL servers/],
    ['timeline:\n  - { at: 1s, partition: [primary, nginx] }', /customers reach both sides through it/],
    ['timeline:\n  - { at: 1s, cut: order-1, from: rediss }', /:3:29: .* did you mean redis\?/],
    ['timeline:\n  - { at: 1s, cut: order-1, from: order-1 }', /order-1 cannot be cut from itself/],
    ['timeline:\n  - { at: 1s, kill: order-1, from: redis }', /kill has no "from": it belongs to cut/],
    ['shop: { stage: 4, lease: wall-clock }', /:2:19: stage 4 has no lease/],
    ['timeline:\n  - { at: 1s, lag: order-1, by: 1s }', /only a replica of the database can lag/],
    [
      'timeline:\n  - { at: 1s, fault: coordinator.decison.after-log=crash }',
      /coordinator.decision.after-log/,
    ],
    [
      'shop: { stage: 4 }\ntimeline:\n  - { at: 1s, kill: active-coordinator }',
      /:4:15: stage 4 has no active-coordinator/,
    ],
    ['shop: { stage: 9 }\nload: { protocol: 2pc }', /:3:9: a protocol needs the coordinator/],
    ['shop: { stage: 3 }\nvariants:\n  a: { load: { strategy: ip-hash } }', /:4:16: a strategy needs nginx/],
    [
      'shop: { stage: 9 }\ntimeline: [{ at: 1s, settings: { cache: { nullMarker: false } } }]',
      /:3:22: settings needs the coordinator and the control plane .* Outside the timeline/,
    ],
    ['shop: { stage: 6 }\nsettings: { cache: { filter: off } }', /:3:13: settings.cache needs the cache/],
    ['shop: { stage: 6 }\nexpect: [{ figure: cache-hit-rate, min: 1% }]', /cache-hit-rate needs the cache/],
    ['figures: [{ figure: statements, during: 1s-1.5s }]', /a span of at least 1s/],
    ['figures: [{ figure: statements, scenario: order }]', /it has no "scenario"/],
    ['figures: [{ figure: lost-orders, during: 1s-2s }]', /it has no "during"/],
    [
      'figures: [{ figure: rows-read, during: 0s-5s }]\ntimeline: [{ at: 1s, kill: [redis, primary] }]',
      /comes from counters/,
    ],
    ['timeline: [{ at: 1s, delay: order-1, from: order-1, by: 1s }]', /cannot be delayed from itself/],
    ['timeline: [{ at: 1s, delay: order-1, from: rediss, by: 1s }]', /did you mean redis\?/],
    ['shop: { stage: 4 }\nbalance: { eject: true }', /:3:1: ejection needs stage 10, .* stage 4 has none/],
    ['shop: { stage: 9, values: { balancing: { eject: true } } }', /:2:29: ejection needs stage 10/],
    ['shop: { stage: 4 }\nbalance: least-conn', /load.strategy sets the strategy/],
    ['shop: { values: { machines: { overrides: { rediss: 1 } } } }', /did you mean redis\?/],
    ['shop: { values: { catalogue: { products: 10 } } }', /catalogue.products must be .*194/],
    ['balance: { weights: { order-7: 5 } }', /unknown instance "order-7"/],
    [
      'shop:\n  values:\n    services: { order: { replica: 3 } }',
      /:4:26: unknown value .* did you mean services.order.replicas\?/,
    ],
    ['shop: { values: { postgres: { synchronous: always } } }', /postgres.synchronous must be one of/],
    ['shop: { values: { services: { order: { replicas: 0 } } } }', /:2:1: services.order.replicas is 0/],
    ['shop: { values: { store: { external: "http://localhost:1" } } }', /cannot set store.external/],
    [
      'shop: { values: { monitoring: { otlpEndpoint: "http://localhost:1" } } }',
      /cannot set monitoring.otlpEndpoint/,
    ],
    ['shop: { values: { services: { order: { program: x.js } } } }', /services.order.program/],
    [
      'expect:\n  - { figure: lost-order, max: 0 }',
      /:3:7: unknown figure "lost-order": did you mean lost-orders\?/,
    ],
    ['expect:\n  - { figure: p99 }', /needs min, max, below or above/],
    ['expect:\n  - { figure: p99, max: 200 }', /max must be a duration such as 200ms, not 200/],
    ['expect:\n  - { figure: success-rate, min: 0.99 }', /min must be a share such as 15%/],
    [
      'expect:\n  - { figure: p99, during: 5s-15s, max: 1s }',
      /this span ends after the end of the load at 10s/,
    ],
    ['expect:\n  - { figure: share, of: order-3, max: 1% }', /unknown instance "order-3"/],
    [
      'variants: { a: {}, b: {} }\nexpect:\n  - { figure: p99, variant: c, max: 1s }',
      /:4:20: unknown variant "c"/,
    ],
    [
      'variants: { a: {}, b: {} }\nexpect:\n  - { figure: p99, variant: a, below: b }',
      /set rounds to 2 or more/,
    ],
    ['figures: [p99.9]', /p99.9 needs at least 3000 requests, and would count only 1000/],
    ['load: { rate: 400 }\nfigures: [{ figure: p99.9, during: 0s-5s }]', /would count only 2000/],
    [
      'load: { rate: 400, scenario: { order: 1, browse: 3 } }\nfigures: [{ figure: p99.9, scenario: order }]',
      /would count only 1000/,
    ],
    ['expect: [{ figure: p99, max: 1.2x }]', /A factor needs relative-to/],
    ['expect: [{ figure: p99, max: 2, relative-to: default }]', /default cannot be relative to itself/],
    ['variants: { a: {}, b: {} }\nexpect: [{ figure: p99, relative-to: b }]', /needs a factor in min or max/],
    [
      'variants: { a: {}, b: {} }\nexpect: [{ figure: p99, max: 20ms, relative-to: b }]',
      /max must be a factor such as 1.2x, not 20ms/,
    ],
    ['figures: [statements]\ntimeline: [{ at: 1s, kill: order-1 }]', /comes from counters/],
    ['about: "\\e[2J"', /about must not contain control characters/],
    ['load: { rate: 1 }\nload: { rate: 2 }', /:3:1: not valid YAML/],
    ['about: !!js/function "x"', /:2:8: not valid YAML/],
    ['---\nquestion: another', /a file has one experiment/],
    [`a0: &a0 [x]\n${bomb.join('\n')}`, /aliases expand more than 100 times/],
    ['load: &self { headers: *self }', /aliases expand/],
  ])('%j', async (rest, message) => {
    await expect(check(`question: Why?\n${rest}\n`)).rejects.toThrow(message);
  });

  test('an empty file lacks its question, and a mistyped name gets the nearest one', async () => {
    await expect(check('')).rejects.toThrow('x.yaml:1:1: question is missing');
    expect(() => openExperiment('slow-instanse')).toThrow('did you mean slow-instance?');
  });

  test('no value in any place causes another error than a refusal', async () => {
    const pathsOf = (value: unknown): string[][] =>
      typeof value === 'object' && value !== null
        ? Object.entries(value).flatMap(([key, inner]) => [
            [key],
            ...pathsOf(inner).map((path) => [key, ...path]),
          ])
        : [];
    const paths = pathsOf(parse(example));
    await fc.assert(
      fc.property(fc.constantFrom(...paths), fc.jsonValue({ maxDepth: 2 }), async (path, value) => {
        const file = parse(example);
        path.slice(0, -1).reduce((inner, key) => inner[key], file)[path.at(-1) ?? ''] = value;
        const error = await check(stringify(file)).then(
          () => undefined,
          (thrown) => (thrown instanceof InvalidExperiment ? undefined : thrown),
        );
        expect(error).toBeUndefined();
      }),
      { seed: 1, numRuns: 60 },
    );
  });
});
