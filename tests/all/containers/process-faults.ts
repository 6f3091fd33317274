import assert from 'node:assert/strict';
import type { ControlClient } from '#client/control-client.js';
import { CustomerSession } from '#client/customer-session.js';
import type { NewFault } from '#client/faults-client.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { listPlentifulProducts } from '#client/products.js';
import type { ListedMember } from '#contract/membership/listed-members.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import type { Containers } from './containers.js';

/** For a busy machine. */
const deadlineMs = 120_000;
/** Much longer than the failure detector needs. */
const pauseMs = 10_000;

const victim = 'inventory-1';
const fault = { point: 'inventory.apply.after-log', process: victim, ttlMs: deadlineMs, times: 1 };

/** Faults in process 1 of a container, which ignores SIGKILL and SIGSTOP from itself. */
export class ProcessFaults {
  constructor(
    private readonly containers: Containers,
    private readonly frontDoor: FrontDoorClient,
    private readonly control: ControlClient,
  ) {}

  async crash(): Promise<void> {
    const { incarnation } = await this.victimIs('alive', ({ state }) => state === 'alive');
    const restarts = this.containers.restarts(victim);
    await this.act({ ...fault, action: 'crash' });
    await this.victimIs(
      'restarted',
      (member) => member.state === 'alive' && member.incarnation > incarnation,
    );
    assert.equal(this.containers.restarts(victim), restarts + 1);
  }

  async pause(): Promise<void> {
    const { incarnation } = await this.victimIs('alive', ({ state }) => state === 'alive');
    const restarts = this.containers.restarts(victim);
    await this.act({ ...fault, action: 'pause', durationMs: pauseMs });
    await this.victimIs('silent', ({ state }) => state !== 'alive');
    const after = await this.victimIs('alive again', ({ state }) => state === 'alive');
    assert.equal(after.incarnation, incarnation, `${victim} has restarted`);
    assert.equal(this.containers.restarts(victim), restarts);
  }

  /** Places orders until one of them reaches the fault. */
  private async act(newFault: NewFault): Promise<void> {
    const session = await CustomerSession.open(this.frontDoor, { timeoutMs: deadlineMs });
    const [product] = await listPlentifulProducts(this.frontDoor, 1);
    assert.ok(product);
    const { id } = await this.control.faults.add(newFault);
    await waitUntil(`${newFault.action} in ${victim}`, deadlineMs, async () => {
      await session.placeOrder({ items: [{ sku: product.sku, quantity: 1 }], protocol: 'saga' });
      const { faults, ended } = await this.control.faults.list();
      return [...faults, ...ended].some((known) => known.id === id && known.acted > 0) ? true : undefined;
    });
  }

  private victimIs(what: string, isWanted: (member: ListedMember) => boolean): Promise<ListedMember> {
    let seen: ListedMember | undefined;
    return waitUntil(
      `${victim} is ${what}`,
      deadlineMs,
      async () => {
        const { members } = await this.control.members.list();
        seen = members.find(({ name }) => name === victim);
        return seen !== undefined && isWanted(seen) ? seen : undefined;
      },
      () => `Latest state: ${JSON.stringify(seen)}`,
    );
  }
}
