import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { serverReportSchema } from '#contract/database/schemas.js';
import { ClusterForTest } from '../cluster-for-test.js';
import { believedEpoch, FailoverForTest } from '../database-failover-for-test.js';

jest.setTimeout(240_000);

let cluster: ClusterForTest;
let failover: FailoverForTest;

beforeAll(async () => {
  cluster = await ClusterForTest.start(1);
  failover = new FailoverForTest(cluster);
  failover.start();
});
afterAll(async () => {
  failover.kill();
  await cluster.remove();
});

it('the cluster begins anew in a later epoch, after all servers have lost their data', async () => {
  await failover.sees('a complete cluster', ({ members }) =>
    members.every(({ role }) => role !== 'unreachable'),
  );
  await failover.operator.failOver(undefined);
  await cluster.loseData();
  const { operator } = failover;
  const empty = serverReportSchema.parse({ data: 'no' });
  expect(await operator.ordersOf('postgres-1', empty)).toMatch(/epoch=2\n[^]*create=no/);
  expect(await operator.ordersOf('postgres-2', empty)).toMatch(/epoch=3\n[^]*create=yes/);
  expect(await operator.ordersOf('postgres-1', empty)).toMatch(/epoch=3\n[^]*create=yes/);

  await cluster.startAnew();
  const { primary } = await failover.sees('a primary', (view) => view.epoch === 3 && view.primary !== null);
  expect(primary).toBe('postgres-2');
  expect(await believedEpoch(cluster, 'postgres-2')).toBe(3);
  expect(await operator.ordersOf('postgres-2', serverReportSchema.parse({}))).toMatch(
    /epoch=3\n[^]*create=no/,
  );
  await cluster.startServer('postgres-1');
  await cluster.streams('postgres-1');
  // The next promotion continues the numbers.
  expect(await operator.failOver('postgres-1')).toMatchObject({ epoch: 4, primary: 'postgres-1' });
});
