import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { visitors } from '#contract/console/live.js';
import type { StagePlan } from '#contract/console/stage-plans.js';
import { builtInDeclarations, declaredLinks } from '#contract/declarations.js';
import { linksOf } from './architecture.js';
import { connectNodes, findCurve, type Ribbon } from './connect-nodes.js';
import { pointAt } from './curve.js';
import { placeNodes, type Box, type Placement } from './place-nodes.js';

const plans = JSON.parse(
  readFileSync(new URL('../../../../stage-plans.json', import.meta.url), 'utf8'),
) as StagePlan[];
const sizes = [
  { name: '1280 × 720', width: 1_200, height: 500, rem: 18 },
  { name: '1920 × 1080', width: 1_815, height: 820, rem: 24 },
  { name: '1280 × 720 in a presentation', width: 1_208, height: 480, rem: 25 },
];

const nodesOf = ({ nodes }: StagePlan) => [{ name: visitors, service: visitors }, ...nodes];

function overlap(one: Box, other: Box): boolean {
  return (
    one.x < other.x + other.width &&
    other.x < one.x + one.width &&
    one.y < other.y + other.height &&
    other.y < one.y + one.height
  );
}

function overlaps({ nodes }: Placement): string[] {
  return nodes.flatMap((one, index) =>
    nodes
      .slice(index + 1)
      .flatMap((other) => (overlap(one.box, other.box) ? [`${one.name} ${other.name}`] : [])),
  );
}

function crossedBoxes(ribbons: readonly Ribbon[], { nodes }: Placement): string[] {
  const shares = Array.from({ length: 101 }, (_, percent) => percent / 100);
  return ribbons.flatMap(({ curves }) =>
    [...curves].flatMap(([names, curve]) => {
      const points = shares.map((share) => pointAt(curve, share));
      return nodes.flatMap(({ name, box }) => {
        const isInside = points.some(
          ({ x, y }) =>
            x > box.x + 1 && x < box.x + box.width - 1 && y > box.y + 1 && y < box.y + box.height - 1,
        );
        return isInside ? [`${names} crosses ${name}`] : [];
      });
    }),
  );
}

describe.each(sizes)('the picture at $name', (size) => {
  test.each(plans)('has all processes of stage $number side by side', (plan) => {
    const placement = placeNodes(nodesOf(plan), size);
    expect(placement.nodes.map(({ name }) => name).toSorted()).toEqual(
      nodesOf(plan)
        .map(({ name }) => name)
        .toSorted(),
    );
    expect(overlaps(placement)).toEqual([]);
    for (const { box } of placement.nodes) {
      expect(box.x).toBeGreaterThanOrEqual(0);
      expect(box.y).toBeGreaterThanOrEqual(0);
      expect((box.x + box.width) * placement.scale).toBeLessThanOrEqual(size.width + 0.01);
      expect(box.y + box.height).toBeLessThanOrEqual(placement.height + 0.01);
      // Two lines of text.
      expect(box.height).toBeGreaterThanOrEqual(2.3 * size.rem);
    }
  });

  test.each(plans)('connects every service of the idle stage $number, around all boxes', (plan) => {
    const placement = placeNodes(nodesOf(plan), size);
    const services = plan.nodes.map(({ service }) => service);
    const ribbons = connectNodes(
      placement,
      linksOf(services, declaredLinks(builtInDeclarations, services)),
      size.rem,
    );
    expect(new Set(ribbons.flatMap((ribbon) => ribbon.services))).toEqual(new Set([visitors, ...services]));
    expect(crossedBoxes(ribbons, placement)).toEqual([]);
  });
});

test('a service that a later version adds has a place too', () => {
  const placement = placeNodes([{ name: 'mailer', service: 'mailer' }], {
    width: 1_200,
    height: 500,
    rem: 18,
  });
  expect(placement.nodes.map(({ name }) => name)).toEqual(['mailer']);
});

describe('the lines', () => {
  const size = { width: 1_200, height: 500, rem: 18 };
  const links = [
    [visitors, 'nginx'],
    ['nginx', 'order'],
    ['order', 'inventory'],
    ['order', 'coordinator'],
    ['coordinator', 'inventory'],
    ['inventory', 'coordinator'],
    ['order', 'postgres'],
    ['search', 'postgres'],
    ['account', 'postgres'],
  ] as const;
  const plan = plans.find(({ number }) => number === 10);
  const placement = placeNodes(plan === undefined ? [] : nodesOf(plan), size);
  const ribbons = connectNodes(
    placement,
    links.map(([from, to]) => ({ from, to, kind: 'call' })),
    size.rem,
  );

  test('connect each pair of services once, in both directions', () => {
    expect(ribbons).toHaveLength(links.length - 1);
    const there = findCurve(ribbons, 'coordinator-1', 'inventory-2');
    const back = findCurve(ribbons, 'inventory-2', 'coordinator-1');
    expect(there?.curve).toBe(back?.curve);
    expect(there?.isBackwards).not.toBe(back?.isBackwards);
  });

  test('begin and end at the edges of their boxes', () => {
    const boxOf = (name: string) => placement.nodes.find((node) => node.name === name)?.box;
    const curve = findCurve(ribbons, 'order-2', 'postgres-3')?.curve;
    const [from, to] = [boxOf('order-2'), boxOf('postgres-3')];
    if (curve === undefined || from === undefined || to === undefined) throw new Error('not placed');
    expect(pointAt(curve, 0)).toEqual({ x: from.x + from.width, y: from.y + from.height / 2 });
    expect(pointAt(curve, 1).x).toBeCloseTo(to.x);
    expect(pointAt(curve, 1).y).toBeCloseTo(to.y + to.height / 2);
  });

  test('lead around all boxes', () => expect(crossedBoxes(ribbons, placement)).toEqual([]));
});
