import { describe, expect, it, jest } from '@jest/globals';
import { runsAll } from '../../support/run/runs-all.js';
import { inOwnTurn } from './kernel/promise-callbacks.js';
import { coverageOf, runCampaign, type Campaign, type CampaignResult } from './campaign.js';
import { reportOf } from './failure-report.js';
import { runSchedule } from './schedule.js';

/** The schedules need little time, unless the machine is busy. */
jest.setTimeout(120_000);

const protocols = ['saga', 'tcc', '2pc', '3pc'] as const;
/** Fixed seeds, so that the result depends only on the code; `npm run simulate` covers more. */
const firstSeed = 1987;

/** @throws Error with the report of a failure */
function run(campaign: Omit<Campaign, 'firstSeed'>): Promise<CampaignResult> {
  return inOwnTurn(() => {
    const result = runCampaign({ ...campaign, firstSeed });
    if (result.failure !== undefined) throw new Error(reportOf(result.failure));
    return result;
  });
}

describe('a shop with lost, late and repeated messages, crashes, pauses and partitions', () => {
  it.each(protocols)('%s keeps every invariant, and ends every order', async (protocol) => {
    // Few schedules of 3PC make a repair undo an order.
    const schedules = runsAll || protocol === '3pc' ? 2_000 : 500;
    const result = await run({ protocol, schedules });
    expect(result.committed).toBeGreaterThan(schedules / 2);
    expect(result.aborted).toBeGreaterThan(schedules / 2);
    expect(result.refused).toBeGreaterThan(schedules / 10);
    expect(result.lostCommits).toBeGreaterThan(schedules / 20);
    // Repairs went in both directions.
    if (protocol === '3pc')
      expect(Math.min(result.undone, result.diverged - result.undone)).toBeGreaterThan(0);
    // Branches of several orders were executed together. 2PC and 3PC prepare them one by one.
    if (protocol === 'saga' || protocol === 'tcc') expect(result.batches).toBeGreaterThan(schedules / 10);
    // Faults have affected nearly every failpoint; a longer run covers the others.
    const { reachable, missed } = coverageOf(result);
    expect(missed.length).toBeLessThan(reachable / 5);
  });

  it('counts no open transactions at a coordinator that is replaced during a pause', async () => {
    const { violation } = await inOwnTurn(() =>
      runSchedule({ protocol: '2pc', seed: 244_421, without: ['separate-clusters'] }),
    );
    expect(violation).toBeUndefined();
  });

  it('promises no effect under `none` only if it is true, also after a change of the coordinator', async () => {
    const { violation } = await inOwnTurn(() =>
      runSchedule({ protocol: 'none', seed: 987_657_062, without: [] }),
    );
    expect(violation).toBeUndefined();
  });

  it('repairs a transaction again if a failover has lost the record of its repair', async () => {
    const { violation } = await inOwnTurn(() => runSchedule({ protocol: '3pc', seed: 10_702, without: [] }));
    expect(violation).toBeUndefined();
  });

  it('without a protocol money is lost', async () => {
    expect((await run({ protocol: 'none', schedules: 500 })).broken).toBeGreaterThan(0);
  });

  it.each(protocols)('a schedule of %s is reproduced by its seed', async (protocol) => {
    const history = (): Promise<readonly string[]> =>
      inOwnTurn(() => runSchedule({ protocol, seed: firstSeed, without: [] }, { isTold: true }).history);
    const first = await history();
    expect(await history()).toEqual(first);
    expect(first.length).toBeGreaterThan(10);
  });
});
