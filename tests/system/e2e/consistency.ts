import { runsAll } from '../../support/run/runs-all.js';
import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { tristate, type TestShop } from './shop.js';
import { ShopClient } from './shop-client.js';
import { waitUntil } from './wait-until.js';

const reportSchema = z.object({
  level: z.string(),
  reads: z.int(),
  writes: z.int(),
  violations: z.int(),
  stale: z.int(),
  lag: z.object({ member: z.string(), lagMs: z.int() }),
});

const lagMs = 1_000;
const seconds = 2;
/** On a busy machine, one run may have too few writes for a stale read. */
const shownDeadlineMs = 120_000;

type Level = [level: string, options: string[]];
/** Causal includes the guarantees of the levels on demand. The integration tests cover all levels in every run. */
const levels: readonly Level[] = [
  ['strong', []],
  ['causal', []],
];
const levelsOnDemand: readonly Level[] = [
  ['read-your-writes', ['--strategy', 'primary']],
  ['read-your-writes', ['--strategy', 'window']],
  ['read-your-writes', ['--strategy', 'token']],
  ['monotonic', []],
];

/** The consistency levels on the running shop, by the command that judges them, with a replica that is really late. */
export function describeConsistency(shop: () => TestShop): void {
  it('reads a product from the database after an operator has evicted it from the cache', async () => {
    const admin = new ShopClient(shop().url, shop().adminToken);
    const body = { sku: 'EVICTED-1', name: 'Evicted', priceMinor: 1, available: 1 };
    expect((await admin.call('POST', '/control/products', { body })).status).toBe(201);
    const readSource = async () =>
      (await fetch(`${shop().url}/api/products/${body.sku}`, { method: 'HEAD' })).headers.get('x-read-from');
    await waitUntil(
      'a read from the cache',
      shownDeadlineMs,
      async () => (await readSource()) === 'cache' || undefined,
    );
    expect((await admin.call('DELETE', `/control/products/cache/${body.sku}`)).status).toBe(200);
    // A process may still serve its own copy for 100 ms. The entry would expire only after the deadline.
    await waitUntil(
      'a read from a server',
      10_000,
      async () => (await readSource())?.match(/^postgres-/)?.[0],
    );
  });

  describe('consistency with a lagging replica', () => {
    it.each([...levels, ...(runsAll ? levelsOnDemand : [])])(
      '%s %j keeps its guarantees',
      async (level, asked) => {
        const { exitCode, report } = await judge(shop(), ['--level', level, ...asked]);
        // Anomalies are allowed here if only a stronger level excludes them.
        expect(report).toMatchObject({ level, violations: 0, lag: { lagMs } });
        expect(report.reads).toBeGreaterThan(0);
        expect(exitCode).toBe(0);
      },
    );

    it('eventual shows the anomalies that other levels exclude, and violates no invariant', async () => {
      await waitUntil('a stale read', shownDeadlineMs, async () => {
        const { exitCode, report } = await judge(shop(), ['--level', 'eventual']);
        expect(exitCode).toBe(0);
        return report.stale > 0 ? report : undefined;
      });
    });
  });
}

async function judge(
  shop: TestShop,
  args: readonly string[],
): Promise<{ exitCode: number; report: z.infer<typeof reportSchema> }> {
  const common = ['--duration', `${seconds}`, '--lag-ms', `${lagMs}`, '--state', shop.stateFolder, '--json'];
  const { exitCode, stdout, stderr } = await tristate(['lab', 'consistency', ...args, ...common]);
  const report = reportSchema.safeParse(JSON.parse(stdout));
  if (!report.success)
    throw new Error(`tristate lab consistency ended with ${exitCode}\n${stdout}\n${stderr}`);
  return { exitCode, report: report.data };
}
