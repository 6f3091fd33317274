import { isDeepStrictEqual } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { MembershipClient, type Heartbeat } from '#generated/tristate/membership/v1/membership.js';
import { Callers, hashOfKey } from '#service-kit/auth/callers.js';
import { GrpcClients } from '#service-kit/grpc/grpc-client.js';
import { GrpcServer } from '#service-kit/grpc/grpc-server.js';
import { StreamChannel, waitingForReady } from '#service-kit/grpc/stream-channel.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { MembershipView } from '#service-kit/membership/members-view.js';
import { fromWire } from '#contract/membership/view.js';
import { defaultMembership } from '#protocols/failure-detector/defaults.js';
import type { ProbeAnswer } from '#protocols/failure-detector/membership.js';
import { MembershipEndpoint, serveMembership } from '#services/control-plane/api/membership.grpc.js';
import { AuditLog } from '#services/control-plane/domain/audit-log.js';
import { ServiceMembers } from '#services/control-plane/domain/service-members.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newMetricsForTest } from '../integration/postgres-for-test.js';

/** Both sides of the stream of heartbeats, over real gRPC, in one process. */

const keys = { order: 'o'.repeat(32), account: 'a'.repeat(32) };
const callers = (): Callers =>
  new Callers({ order: hashOfKey(keys.order), account: hashOfKey(keys.account) });
const deadlineMs = 10_000;
jest.setTimeout(4 * deadlineMs);
const silent = createLogger({ name: 'test', service: 'control-plane', logLevel: 'silent' });

class ControlPlaneForTest {
  readonly members: ServiceMembers;
  private readonly server = new GrpcServer('control-plane', callers(), newMetricsForTest(), silent);

  constructor(
    private readonly port: number,
    warmUpMs = 500,
  ) {
    this.members = new ServiceMembers({
      heartbeat: defaultMembership,
      warmUpMs,
      probe: () => Promise.resolve<ProbeAnswer>('refused'),
      audit: new AuditLog(silent),
      logger: silent,
    });
    serveMembership(this.server, new MembershipEndpoint(this.members, silent));
  }

  async start(): Promise<this> {
    await this.server.listen({ host: '127.0.0.1', port: this.port });
    return this;
  }

  stop(): Promise<void> {
    return this.server.close();
  }

  stateOf(name: string): string | undefined {
    return this.members.view().members.find((member) => member.name === name)?.state;
  }
}

class MemberForTest {
  readonly view = new MembershipView(0.5);
  refusal = '';
  private readonly channel: StreamChannel<Heartbeat, Parameters<typeof fromWire>[0]>;
  private readonly timer: NodeJS.Timeout;
  readonly heartbeat: Heartbeat;

  constructor(controlPlanePort: number, key: string, name: string, change: Partial<Heartbeat> = {}) {
    const clients = new GrpcClients(key, newMetricsForTest());
    const client = clients.connect(MembershipClient, [`127.0.0.1:${controlPlanePort}`]);
    const address = { httpAddress: `${name}:80`, grpcAddress: `${name}:81`, rpcAddress: '', version: '1' };
    const load = { load: 0.5, inFlight: 2, eventLoopLagMs: 0 };
    const service = name.replace(/-\d+$/, '');
    const calm = { leaving: false, overloaded: false, served: 0, failed: 0 };
    const heartbeat = { name, service, incarnation: 1, ...calm, ...address, ...load, ...change };
    this.heartbeat = heartbeat;
    const open = (): ReturnType<typeof client.join> => {
      const stream = client.join(waitingForReady(clients.metadata()));
      stream.on('error', ({ message }) => (this.refusal = message));
      return stream;
    };
    const beat = (): void => this.channel.write(heartbeat);
    const receive = (told: Parameters<typeof fromWire>[0]): void => this.view.update(fromWire(told));
    this.channel = new StreamChannel({ address: '', client, open, opened: beat, receive }, silent);
    this.timer = setInterval(beat, defaultMembership.intervalMs);
  }

  /** Its connection breaks without a message. */
  die(): void {
    clearInterval(this.timer);
    this.channel.close();
  }
}

describe('the stream of heartbeats', () => {
  let port: number;
  let controlPlane: ControlPlaneForTest;
  let members: MemberForTest[];

  const join = (...given: [key: string, name: string, change?: Partial<Heartbeat>]): MemberForTest => {
    const member = new MemberForTest(port, ...given);
    members.push(member);
    return member;
  };
  const become = (name: string, state: string | undefined): Promise<true> =>
    waitUntil(
      `${name} is ${state ?? 'gone'}`,
      deadlineMs,
      () => controlPlane.stateOf(name) === state || undefined,
      () => JSON.stringify(controlPlane.members.view()),
    );

  beforeEach(async () => {
    [port = 0] = await findFreePorts(1);
    controlPlane = await new ControlPlaneForTest(port).start();
    members = [];
  });
  afterEach(async () => {
    for (const member of members) member.die();
    await controlPlane.stop();
  });

  it('sends the view to every member after the start phase, and after each change', async () => {
    const member = join(keys.order, 'order-1');
    join(keys.account, 'account-1').view.onChange(() => undefined);
    const names = (): string[] => (member.view.current()?.members ?? []).map(({ name }) => name).sort();
    await waitUntil('it knows both', deadlineMs, () => names().join() === 'account-1,order-1' || undefined);
    expect(controlPlane.members.report()).toContainEqual(
      expect.objectContaining({ name: 'order-1', state: 'alive', load: 0.5, inFlight: 2 }),
    );
    controlPlane.members.drain('order-1', true);
    expect(controlPlane.members.drain('account-1', true)).toBe('last-member');
    members[1]?.die();
    await waitUntil(
      'it knows of a death',
      deadlineMs,
      () =>
        member.view.current()?.members.find(({ name }) => name === 'account-1')?.state === 'dead' ||
        undefined,
    );
  });

  it('sends the view when only an overload or the share of a slow start has changed', async () => {
    const member = join(keys.order, 'order-1');
    const shows = (name: string, part: object): Promise<true> =>
      waitUntil(`${name} has ${JSON.stringify(part)}`, deadlineMs, () => {
        const shown = member.view.current()?.members.find((one) => one.name === name);
        return (shown !== undefined && isDeepStrictEqual({ ...shown, ...part }, shown)) || undefined;
      });
    await shows('order-1', { overloaded: false });
    Object.assign(member.heartbeat, { overloaded: true });
    await shows('order-1', { overloaded: true });
    join(keys.order, 'order-2');
    await expect(shows('order-2', { slowStartShare: 1 })).resolves.toBe(true);
  });

  it('takes a member that fails requests out of the traffic, as long as ejection is on', async () => {
    const balancing = { frontDoor: '', grpc: '', adaptive: false, eject: true };
    controlPlane.members.balanceBy({ view: () => balancing, weightOf: () => 100 });
    const { view } = join(keys.order, 'order-1', { served: 10 });
    join(keys.order, 'order-2', { failed: 10 });
    const serve = (names: string): Promise<true> =>
      waitUntil(`${names} serve`, deadlineMs, () => {
        const serving = view
          .members('order')
          .map(({ name }) => name)
          .sort();
        return (view.current()?.members.length === 2 && serving.join() === names) || undefined;
      });
    await serve('order-1');
    expect(controlPlane.members.report()).toContainEqual(
      expect.objectContaining({ name: 'order-2', ejected: true }),
    );
    balancing.eject = false;
    await serve('order-1,order-2');
  });

  it.each<Partial<Heartbeat>>([
    { name: 'Order-1' },
    { incarnation: 0 },
    { grpcAddress: 'nowhere' },
    { rpcAddress: 'nowhere' },
    { version: 'v'.repeat(65) },
    { load: 1.5 },
    { load: Number.NaN },
    { eventLoopLagMs: Number.POSITIVE_INFINITY },
  ])('rejects a heartbeat with %p, and names the field', async (change) => {
    const member = join(keys.order, 'order-1', change);
    const refusal = await waitUntil('it is refused', deadlineMs, () => member.refusal || undefined);
    expect(refusal).toContain(`validation-failed: ${Object.keys(change).join()}`);
  });

  it('rejects heartbeats in the name of another service', async () => {
    const liars = [
      join(keys.order, 'account-1'),
      join(keys.order, 'order-1', { service: 'account' }),
      join(keys.order, 'orders-1', { service: 'order' }),
      join('x'.repeat(32), 'order-2'),
      join(keys.order, 'order-3', { httpAddress: 'nowhere' }),
    ];
    await waitUntil(
      'all are refused',
      deadlineMs,
      () => liars.every(({ refusal }) => refusal !== '') || undefined,
    );
    expect(
      liars.map(({ refusal }) => /(?:forbidden|unauthenticated|validation-failed)/.exec(refusal)?.[0]),
    ).toEqual(['forbidden', 'forbidden', 'forbidden', 'unauthenticated', 'validation-failed']);
    expect(controlPlane.members.view().members).toEqual([]);
  });

  it('evicts a member if its stream broke and its port refuses connections', async () => {
    join(keys.order, 'order-1');
    const doomed = join(keys.order, 'order-2');
    await Promise.all(['order-1', 'order-2'].map((name) => become(name, 'alive')));
    doomed.die();
    await become('order-2', 'dead');
    expect(controlPlane.stateOf('order-1')).toBe('alive');
  });

  it('leaves the latest view in use while the control plane is unavailable, and changes nothing until it knows all again', async () => {
    const member = join(keys.order, 'order-1');
    const other = join(keys.order, 'order-2');
    const known = await waitUntil('both are known', deadlineMs, () => {
      const view = member.view.current();
      return view?.members.length === 2 ? view : undefined;
    });
    await controlPlane.stop();
    controlPlane = await new ControlPlaneForTest(port).start();
    await Promise.all(['order-1', 'order-2'].map((name) => become(name, 'alive')));
    expect(controlPlane.members.view().settled).toBe(false);
    expect(member.view.current()).toBe(known);
    await waitUntil('a new epoch', deadlineMs, () => member.view.current() !== known || undefined);
    expect(member.view.members('order').map(({ slowStartShare }) => slowStartShare)).toEqual([1, 1]);
    expect(other.view.current()?.epoch).toBe(controlPlane.members.epoch);
  });

  it('moves the traffic to a restarted instance while a restarted control plane is still warming up', async () => {
    const { view } = join(keys.account, 'account-1');
    const [first, second] = [join(keys.order, 'order-1'), join(keys.order, 'order-2')];
    const serving = (): string[] => view.members('order').map(({ name }) => name);
    const waitUntilServing = (...names: string[]): Promise<true> =>
      waitUntil(
        `the traffic goes to ${names.join()}`,
        deadlineMs,
        () => isDeepStrictEqual(serving().sort(), names) || undefined,
        () => `it goes to ${serving().join()}`,
      );
    await waitUntilServing('order-1', 'order-2');

    // A rolling update replaces the control plane at the same time as the second instance of each service.
    Object.assign(second.heartbeat, { leaving: true });
    await waitUntilServing('order-1');
    await controlPlane.stop();
    second.die();
    controlPlane = await new ControlPlaneForTest(port, Number.POSITIVE_INFINITY).start();
    join(keys.order, 'order-2', { incarnation: 2 });
    await waitUntilServing('order-1', 'order-2');

    Object.assign(first.heartbeat, { leaving: true });
    await waitUntilServing('order-2');
    expect(controlPlane.members.view().settled).toBe(false);
  });
});
