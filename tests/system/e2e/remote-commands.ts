import path from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { tristate, type CliResult, type TestShop } from './shop.js';

const statusSchema = z.object({
  url: z.string(),
  processes: z.array(z.object({ name: z.string(), state: z.string(), role: z.string().optional() })),
});
const ordersSchema = z.object({ orders: z.array(z.object({ id: z.string(), outcome: z.string() })) });

/** Shop with only its address and admin token, as in containers or in Kubernetes. */
export function describeRemoteCommands(shop: () => TestShop): void {
  describe('commands for a shop on another machine', () => {
    const run = (...args: string[]): Promise<CliResult> => {
      const token = path.join(shop().stateFolder, 'admin-token');
      return tristate([...args, '--url', shop().url, '--admin-token-file', token, '--json']);
    };
    const read = async (...args: string[]): Promise<unknown> => {
      const { exitCode, stdout, stderr } = await run(...args);
      expect([args, exitCode, stderr]).toEqual([args, 0, stderr]);
      return JSON.parse(stdout);
    };

    it('show its processes and database servers', async () => {
      const { url, processes } = statusSchema.parse(await read('status'));
      expect(url).toBe(shop().url);
      expect(processes).toContainEqual({ name: 'order-1', state: 'ready' });
      expect(processes.filter(({ role }) => role === 'primary')).toHaveLength(1);
      expect(await read('database')).toMatchObject({ phase: 'steady' });
      expect(await read('members')).toMatchObject({ settled: true });
      expect(await read('balance', 'show')).toMatchObject({ frontDoor: 'round-robin' });
    });

    it('place an order as a new customer, and show its history', async () => {
      const { orders } = ordersSchema.parse(await read('order', '--wait'));
      expect(orders).toEqual([expect.objectContaining({ outcome: 'CONFIRMED' })]);
      const id = orders[0]?.id ?? '';
      expect(await read('transaction', id)).toMatchObject({ gid: id, outcome: 'committed' });
      expect(await read('verify')).toMatchObject({ ok: true });
    });

    it('add a fault and clear it', async () => {
      const point = 'inventory.prepare.before-reply';
      const fault = await read('fault', 'add', point, 'delay', '--ttl', '60', '--process', 'inventory-1');
      expect(fault).toMatchObject({ point, processes: ['inventory-1'] });
      expect(await read('fault', 'clear')).toEqual({ removed: 1 });
    });

    it('switch a setting and reset it', async () => {
      const switched = await read('settings', 'set', 'cache.filter=off');
      expect(switched).toMatchObject({ settings: { cache: { filter: false } } });
      expect(await read('settings', 'reset')).toMatchObject({ settings: {} });
    });

    it('can run the cache lab, but cannot kill Redis', async () => {
      expect(await read('lab', '--list')).toContainEqual(
        expect.objectContaining({ id: 'cache', missing: [] }),
      );
      const { exitCode, stdout } = await run('lab', 'cache', '--attack', 'redis-down');
      expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/on this machine/)]);
    });

    it('explain which commands need a shop on this machine', async () => {
      const { exitCode, stdout } = await run('lab', 'cap');
      expect(exitCode).toBe(1);
      expect(stdout).toMatch(/on this machine/);
    });
  });
}
