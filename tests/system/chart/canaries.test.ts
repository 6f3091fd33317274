import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { chooseValues } from '#launcher/plan/topology.js';
import { workloadsOf } from './pods.js';
import { helm, objectsOf, render, template } from './render.js';
import { chartFolder, root } from './tools.js';

const wrong = '../../examples/releases/wrong.yaml';
const keyOf = ({ kind, metadata }) => `${kind} ${metadata.name}`;
/** Renders the chart, and returns its objects without the Secrets, which get new random keys in each rendering. */
const objects = (file: string | undefined, ...sets: string[]) =>
  objectsOf(render(file, ...sets)).filter(({ kind }) => kind !== 'Secret');

describe('a canary in the chart', () => {
  const busy = ['autoscaling.enabled=true', 'postgres.layout="separate"'];

  it('adds a StatefulSet and its Service, and changes no other object', () => {
    const all = objects(wrong, ...busy, 'services.account.canary.replicas=2');
    const own = all.filter(({ metadata }) => metadata.name.endsWith('-canary'));
    expect(own.map(keyOf).sort()).toEqual([
      'Service tristate-account-canary',
      'StatefulSet tristate-account-canary',
    ]);
    expect(all.filter((one) => !own.includes(one))).toEqual(objects(undefined, ...busy));
    expect(workloadsOf(own)).toMatchObject([{ component: 'account-canary', replicas: 2 }]);
  });

  it('is admitted by each network policy that admits its service', () => {
    const policies = objects(wrong, ...busy).filter(({ kind }) => kind === 'NetworkPolicy');
    const selectors = JSON.stringify(policies.map(({ spec }) => spec)).match(
      /"values":\[[^\]]*"account"[^\]]*\]|component":"account"/g,
    );
    expect(selectors?.length).toBeGreaterThan(4);
    expect(selectors?.filter((selector) => !selector.includes('"account-canary"'))).toEqual([]);
  });

  it.each(['services.account.canary.replicas=0', 'services.account.canary=null'])(
    'is removed by %s',
    (set) => {
      expect(objects(wrong, set)).toEqual(objects(undefined));
    },
  );

  it('runs the new image by the documented options, whatever an earlier canary has left', () => {
    const page = readFileSync(`${root}/docs/reference/kubernetes.md`, 'utf8');
    const start = /as a canary \| `--set (\S+)`/.exec(page)[1].replace('IMAGE', 'shop:next');
    const leftOver = ['-f', `${chartFolder}/${wrong}`, '--set', 'services.account.canary.replicas=0'];
    const { output } = helm('template', 'tristate', chartFolder, ...leftOver, '--set', start);
    const canary = workloadsOf(objectsOf(output)).find(({ component }) => component === 'account-canary');
    expect(canary?.pod.containers).toMatchObject([
      { image: 'shop:next', args: expect.arrayContaining(['dist/bundle/services/account/main.js']) },
    ]);
  });

  it('runs the program of the shop again if `program` is empty', () => {
    expect(objects(undefined, 'services.account.program=""')).toEqual(objects(undefined));
  });

  it('runs its own image, and otherwise the program of its service', () => {
    const all = objects(
      undefined,
      'services.order.canary.image="shop:next"',
      'global.imageRegistry="r.example"',
    );
    const [container] =
      workloadsOf(all).find(({ component }) => component === 'order-canary')?.pod.containers ?? [];
    expect(container?.image).toBe('r.example/shop:next');
    expect(container?.args?.at(-1)).toBe('dist/bundle/services/order/main.js');
  });

  it.each([
    [
      5,
      'stages/05-read-write-split.yaml',
      { program: 'examples/releases/wrong' },
      'needs a service that runs, but services.account.replicas is 0',
    ],
    [10, undefined, { percent: 5 }, 'names no version: set services.account.canary.program'],
  ])('is refused at stage %i with the words of the launcher', (stage, file, canary, complaint) => {
    expect(template(file, `services.account.canary=${JSON.stringify(canary)}`).errors).toContain(complaint);
    const own = { values: { services: { account: { canary } } }, sources: [], notices: [] };
    expect(() => chooseValues(chartFolder, { stage, own })).toThrow(complaint);
  });
});
