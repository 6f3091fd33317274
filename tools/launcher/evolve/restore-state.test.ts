import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { recordPathOf, writeClusterRecord } from '#database/postgres/cluster-record.js';
import { chartFolder, repositoryRoot } from '../repository.js';
import { shopValues } from '../servers/shop-values.js';
import { dataFolderOf, openStateFolder, type StateFolder } from '../state/state-folder.js';
import { readOwnValues } from '../plan/values/own-values.js';
import { readSchema } from '../plan/values/schema.js';
import { readEvolveRecord, updateEvolveRecord } from './evolve-record.js';
import { checkBeforeRestart, planRun } from './plan-run.js';
import { recoverOptions, restartOptions, settingsToRestore } from './restore-state.js';
import { differencesFromState } from './running-servers.js';
import { readStageState, valuesInForce } from './stage-state.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const schema = readSchema(chartFolder);
const tickets = join(repositoryRoot, 'examples/tickets/values.yaml');
const separate = 'postgres.layout=separate';
const given = (set: string[], values: string[] = []) => readOwnValues({ set, values }, schema);

let state: StateFolder;
beforeEach(() => {
  state = openStateFolder(newTempFolder());
  mkdirSync(dataFolderOf(state));
});

function storeCluster(name: string, mode, synchronous): void {
  const steady = { epoch: 1, primary: 'postgres-1', phase: 'steady' as const, cloneOrders: {}, history: [] };
  const record = { ...steady, mode, synchronous, synchronousReplicas: [] };
  writeClusterRecord(recordPathOf(state.clusterRecordPath, name), record);
}

/** Plans a run, and returns a function that records it as interrupted at a stage. */
async function plan(from: number, ofUp: string[], to: number, set: string[] = [], files: string[] = []) {
  const [earlier, ahead] = [await given(ofUp), await given(set, files)];
  const current = readStageState(state, shopValues({ stage: from, own: earlier }).values);
  const { states } = planRun(current, { own: earlier, state: state.path }, { to, own: ahead });
  const restart = { stage: from, own: earlier, port: 1, state: state.path, console: false, listen: '' };
  const interruptAt = (stage: number) =>
    updateEvolveRecord(state, { run: { stage, to, states, earlier, ahead, restart } });
  return { states, last: states.at(-1)!, interruptAt };
}

const start = (options) => shopValues(recoverOptions(options, state.path).options).values;

describe('a start after an interruption', () => {
  it.each([
    [4, ['postgres.synchronous=flush'], [separate], []],
    [8, ['postgres.orderShards=4'], [separate], []],
    [8, [separate, 'postgres.replicas=1'], ['postgres.layout=shared', 'postgres.replicas=2'], []],
    [7, ['log.level=warn'], ['services.order.replicas=3', 'frontDoor.trustedProxies=null'], [tickets]],
  ])('has the values of each stage from %i with %j, then %j', async (from, ofUp, set, files) => {
    const { states, interruptAt } = await plan(from, ofUp, 10, set, files);
    expect(states).toHaveLength(11 - from);
    for (const { values } of states) {
      interruptAt(values.stage.number);
      expect(start(restartOptions(state))).toEqual(values);
      expect(start({ stage: 1 })).toEqual(values);
      expect(start({ stage: values.stage.number })).toEqual(values);
    }
  });

  it('takes given values, unless they would look for the data elsewhere', async () => {
    const { states, interruptAt } = await plan(8, [], 10, [separate]);
    interruptAt(9);
    expect(start({ stage: 9, own: await given(['log.level=warn']) }).log.level).toBe('warn');
    const moved = { stage: 9, own: await given([separate]) };
    expect(start(moved)).toEqual(states[1].values);
    expect(recoverOptions(moved, state.path).notices[1]).toContain('ignores your postgres.layout');
  });

  it('does not pass the values of `up` again, which would replace a setting of the operator', async () => {
    storeCluster('', 'hot', 'flush');
    const { states, interruptAt } = await plan(7, ['postgres.synchronous=none'], 8);
    interruptAt(7);
    storeCluster('', 'cold', 'none');
    expect(recoverOptions(restartOptions(state)!, state.path).requested).toEqual({});
    expect(settingsToRestore(state, states[0].values)).toEqual({
      '': { failover: 'hot', synchronous: 'flush' },
    });
  });

  it('leads out of recorded values that can no longer start', async () => {
    const program = join(state.path, 'audit.js');
    writeFileSync(program, '');
    (await plan(9, [`services.audit.program=${program}`, 'services.audit.replicas=1'], 10)).interruptAt(9);
    rmSync(program);
    expect(() => start({})).toThrow(`npx tristate up --state ${state.path} --port 1 --stage 9`);
    const corrected = start({ stage: 9, own: await given(['services.audit.replicas=0']) });
    expect(corrected.services['audit'].replicas).toBe(0);
  });

  it('is refused for a request that cannot follow it', async () => {
    (await plan(8, [], 10)).interruptAt(9);
    const check = (request) => () => checkBeforeRestart(restartOptions(state)!, request);
    expect(check({ to: 10, own: await given(['postgres.orderShards=3']) })).toThrow('only one database');
    expect(check({ to: 8 })).toThrow(`npx tristate evolve --state ${state.path} --to 9`);
    expect(check({ to: 10, own: await given([separate]) })).not.toThrow();
  });
});

describe('the settings of the clusters', () => {
  it('are those given to the run from its first step on', async () => {
    storeCluster('', 'hot', 'none');
    const { states } = await plan(7, [], 9, [separate, 'postgres.synchronous=flush']);
    const modes = states.map(({ clusters }) => Object.values(clusters).map((one) => one.synchronous));
    expect(modes).toEqual([['none'], Array(4).fill('flush'), Array(4).fill('flush')]);
  });

  it('carry a change by the operator to every new cluster, and into the printed command', async () => {
    storeCluster('', 'cold', 'remote_apply');
    const { last } = await plan(9, [], 10, [separate], [tickets]);
    const settings = { failover: 'cold', synchronous: 'remote_apply' };
    expect(Object.values(last.clusters)).toEqual(Array(5).fill(settings));
    expect(valuesInForce(last).postgres).toMatchObject(settings);
  });

  it('follow the data, and merge to the safest', async () => {
    for (const name of ['shop-account', 'shop-inventory', 'shop-order-1']) storeCluster(name, 'hot', 'none');
    storeCluster('shop-order-2', 'hot', 'flush');
    expect((await plan(9, [separate], 10)).last.clusters).toMatchObject({
      account: { synchronous: 'none' },
      orders: { synchronous: 'flush' },
    });
    expect((await plan(9, [separate], 10, ['postgres.layout=shared'])).last.clusters).toEqual({
      '': { failover: 'hot', synchronous: 'flush' },
    });
  });

  it('are compared with the running servers', async () => {
    const { last } = await plan(4, [], 5, ['postgres.synchronous=flush']);
    const running = { name: '', databases: ['shop'], replicas: 2, synchronous: 'flush', failover: 'hot' };
    const compare = (change, layout = 'shared') =>
      differencesFromState({ layout, clusters: [{ ...running, ...change }] }, last);
    expect(compare({})).toEqual([]);
    expect(compare({}, 'separate')).toEqual(['the layout is separate instead of shared']);
    expect(compare({ replicas: 1, synchronous: 'none', failover: 'cold' })).toEqual([
      'postgres has replicas 1 instead of 2',
      'postgres has synchronous none instead of flush',
      'postgres has failover cold instead of hot',
    ]);
  });
});

describe('a record of an earlier release', () => {
  const open = (name: string) =>
    copyFileSync(
      join(repositoryRoot, 'tests/system/releases/evolve-records', `${name}.json`),
      join(dataFolderOf(state), 'evolve.json'),
    );

  it.each([
    ['0.3.0-before-switch', 9, ['postgres.replicas=1', 'postgres.orderShards=3'], 'none'],
    ['0.4.0-before-switch', 9, ['postgres.replicas=1', 'postgres.synchronous=flush'], 'flush'],
  ])('%s starts the stage as it ran', async (name, stage, set, synchronous) => {
    open(name);
    storeCluster('', 'cold', 'none');
    const { values } = shopValues({ stage, own: await given(['postgres.patience=3', ...set]) });
    expect(start({})).toEqual(values);
    expect(start(restartOptions(state))).toEqual(values);
    expect(settingsToRestore(state, values)).toEqual({ '': { failover: 'hot', synchronous } });
  });

  it.each([
    ['0.3.0-after-switch', [], [''], 'none'],
    [
      '0.4.0-after-switch',
      [separate, 'postgres.synchronous=flush'],
      ['shop-account', 'shop-order-2'],
      'flush',
    ],
  ])('%s starts the new stage, and keeps the step to complete', async (name, set, clusters, synchronous) => {
    open(name);
    for (const cluster of clusters) storeCluster(cluster, 'cold', 'none');
    const own = await given(['postgres.patience=3', 'postgres.replicas=1', ...set]);
    const { values } = shopValues({ stage: 8, own });
    expect(start({ stage: 7 })).toEqual(values);
    expect(start(restartOptions(state))).toEqual(values);
    for (const cluster of clusters)
      expect(settingsToRestore(state, values)![cluster]).toEqual({ failover: 'hot', synchronous });
    expect(readEvolveRecord(state)).toMatchObject({
      readOnly: ['shop'],
      run: { to: 9, step: { to: 8, isSwitched: true } },
    });
  });

  it('leaves the choice of the stage to the user after a finished run', () => {
    open('0.3.0-finished');
    expect(readEvolveRecord(state)).toEqual({ readOnly: ['shop'], reachedStage: 9 });
    expect(start({ stage: 7 }).stage.number).toBe(7);
  });

  it('keeps its step, and is written in the current form at the next change', () => {
    open('0.4.0-before-switch');
    const converted = readEvolveRecord(state);
    expect(converted.run).toMatchObject({ step: { to: 10, addedDatabases: ['coordinator'] } });
    updateEvolveRecord(state, {});
    storeCluster('', 'cold', 'none');
    expect(readEvolveRecord(state)).toEqual(converted);
  });
});
