import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { Callers, hashOfKey } from '#service-kit/auth/callers.js';
import { ActiveFaults } from '#service-kit/faults/active-faults.js';
import { ControlEndpoint, serveControl } from '#service-kit/faults/control-endpoint.js';
import { InjectedFault } from '#service-kit/faults/failpoints.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { createLogger } from '#service-kit/logging/logger.js';
import { Settings } from '#service-kit/settings/settings.js';
import { EventRecorder } from '#service-kit/trace/event-recorder.js';
import { Trace } from '#service-kit/trace/trace.js';
import { ProcessControl } from '#services/control-plane/process-control.js';
import type { FaultView } from '#services/control-plane/domain/injected-faults.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newMetricsForTest } from '../integration/postgres-for-test.js';
import {
  newClientsForTest,
  newServerForTest,
  transports,
  type StreamTransport,
} from '../integration/transports-for-test.js';

/** Both sides of the control stream, over real connections, in one process. */

const serviceKey = 'k'.repeat(32);
const point = 'inventory.prepare.before-reply';
const deadlineMs = 5_000;
const silent = createLogger({ name: 'test', service: 'control-plane', logLevel: 'silent' });
const order = { gid: 'gid-1', correlationId: 'watched' };

/** Process with failpoints. A crash ends its server instead of the process. */
class ProcessForTest {
  readonly faults: ActiveFaults;
  readonly trace: Trace;
  readonly settings = new Settings({ overload: { enabled: true } });
  kills = 0;
  private readonly server: ServiceServer;

  constructor(
    name: string,
    private readonly port: number,
    transport: StreamTransport,
  ) {
    const metrics = newMetricsForTest();
    const recorder = new EventRecorder();
    this.trace = new Trace(name, recorder.record);
    this.faults = new ActiveFaults({
      trace: this.trace,
      metrics,
      logger: silent,
      process: { kill: () => void (this.kills += 1), pause: () => undefined },
    });
    const callers = new Callers({ 'control-plane': hashOfKey(serviceKey) });
    this.server = newServerForTest(transport, name, callers, metrics);
    serveControl(this.server, new ControlEndpoint(this.faults, recorder, this.settings, silent));
  }

  async start(): Promise<this> {
    await this.server.listen({ host: '127.0.0.1', port: this.port });
    return this;
  }

  stop(): Promise<void> {
    return this.server.close();
  }
}

function newControlPlaneForTest(
  ports: Record<string, number>,
  transport: StreamTransport,
  clients: ServiceClients,
): ProcessControl {
  const processes = Object.entries(ports).map(([name, port]) => ({
    name,
    service: name.replace(/-\d+$/, ''),
    httpAddress: '127.0.0.1:1',
    [`${transport}Address`]: `127.0.0.1:${port}`,
  }));
  const topology = { stage: 10, url: '', processes };
  const secrets = { serviceKey, callers: {}, adminTokenHash: '' };
  const config = { topology, peers: new Map([['control-plane' as const, ['127.0.0.1:1']]]), secrets };
  return new ProcessControl(config, clients, silent);
}

describe.each(transports)('the control stream over %s', (transport) => {
  let clients: ServiceClients;
  let control: ProcessControl;
  let first: ProcessForTest;
  let second: ProcessForTest;
  let ports: number[];

  beforeEach(async () => {
    ports = await findFreePorts(2);
    const [one = 0, two = 0] = ports;
    first = await new ProcessForTest('inventory-1', one, transport).start();
    second = await new ProcessForTest('inventory-2', two, transport).start();
    clients = newClientsForTest(transport, serviceKey);
    control = newControlPlaneForTest({ 'inventory-1': one, 'inventory-2': two }, transport, clients);
    await waitUntil('both are attached', deadlineMs, async () => {
      return (await control.channels.applied()).length === 0 || undefined;
    });
  });

  afterEach(async () => {
    control.close();
    clients.close();
    await Promise.all([first.stop(), second.stop()]);
  });

  const add = async (request: { action: string; process?: string; times?: number; ttlMs?: number }) => {
    const added = control.faults.add({ point, ttlMs: 60_000, ...request });
    if (added.result === 'refused') throw new Error(added.code);
    expect(await control.channels.applied()).toEqual([]);
    return added.fault;
  };
  const actedOf = ({ id }: FaultView): number | undefined =>
    [...control.faults.list(), ...control.faults.listEnded()].find((fault) => fault.id === id)?.acted;
  const until = (what: string, holds: () => boolean): Promise<unknown> =>
    waitUntil(what, deadlineMs, () => Promise.resolve(holds() || undefined));

  it('applies a fault in its processes before it responds', async () => {
    await add({ action: 'drop-reply', process: 'inventory-2' });
    expect(first.faults.hit(point, order)).toBeUndefined();
    expect(await second.faults.hit(point, order)).toBe('drop');
  });

  it('removes a fault before it responds', async () => {
    const { id } = await add({ action: 'error' });
    await expect(first.faults.hit(point, order)).rejects.toThrow(InjectedFault);
    expect(control.faults.remove(id)).toBe(true);
    await control.channels.applied();
    expect(first.faults.hit(point, order)).toBeUndefined();
  });

  it('counts effects over all processes, and ends a fault at its maximum', async () => {
    const fault = await add({ action: 'drop-reply', times: 3 });
    expect(await first.faults.hit(point, order)).toBe('drop');
    expect(await first.faults.hit(point, order)).toBe('drop');
    await until('two are counted', () => actedOf(fault) === 2);
    await control.channels.applied();
    expect(await second.faults.hit(point, order)).toBe('drop');
    await until('it has ended', () => control.faults.list().length === 0);
    await control.channels.applied();
    expect(first.faults.hit(point, order)).toBeUndefined();
    expect(control.audit.list()[0]).toMatchObject({ who: 'control-plane', what: 'fault-ended' });
  });

  it('ends a fault after its time to live', async () => {
    await add({ action: 'drop-reply', ttlMs: 1_000 });
    expect(first.faults.hit(point, order)).not.toBeUndefined();
    await until('it has ended', () => first.faults.size === 0 && control.faults.list().length === 0);
    expect(control.faults.listEnded()[0]).toMatchObject({ ended: 'time-is-up', acted: 1 });
  });

  it('ends all faults and traces when the control plane ends', async () => {
    await add({ action: 'drop-reply' });
    control.close();
    await until('nothing is left', () => first.faults.size === 0 && second.faults.size === 0);
  });

  it('changes settings in every process before it responds, and resets them when the control plane ends', async () => {
    control.settings.replace({ cache: { filter: false }, overload: { enabled: false } });
    expect(await control.channels.applied()).toEqual([]);
    for (const { settings } of [first, second]) {
      expect([settings.sheds, settings.cache.filter, settings.cache.jitter]).toEqual([false, false, true]);
    }
    control.settings.replace({ cache: { jitter: false } });
    await control.channels.applied();
    expect([first.settings.sheds, first.settings.cache.filter, first.settings.cache.jitter]).toEqual([
      true,
      true,
      false,
    ]);
    control.close();
    await until('all is as configured', () => [first, second].every(({ settings }) => settings.cache.jitter));
  });

  it('applies settings in a restarted process', async () => {
    const [port = 0] = ports;
    control.settings.replace({ overload: { enabled: false } });
    await first.stop();
    expect(await control.channels.applied()).toEqual(['inventory-1']);
    first = await new ProcessForTest('inventory-1', port, transport).start();
    await until('it knows', () => !first.settings.sheds);
  });

  it('reports a crash in advance, does not repeat it, and reports the end and the restart', async () => {
    const [port = 0] = ports;
    await add({ action: 'crash', process: 'inventory-1' });
    await first.faults.hit(point, order);
    expect(first.kills).toBe(1);
    expect(control.faults.list()).toEqual([]);
    await first.stop();
    first = await new ProcessForTest('inventory-1', port, transport).start();
    const kinds = (): string[] => control.events.of('gid-1').map(({ what }) => what.kind);
    await until('it is back', () => kinds().includes('restarted'));
    expect(kinds()).toEqual(['fault', 'crashed', 'restarted']);
    expect(first.faults.size).toBe(0);
  });

  it('applies faults in a restarted process', async () => {
    const [port = 0] = ports;
    await add({ action: 'drop-reply', times: 2 });
    expect(await first.faults.hit(point, order)).toBe('drop');
    await first.stop();
    first = await new ProcessForTest('inventory-1', port, transport).start();
    await until('the fault is back', () => first.faults.size === 1);
    expect(await first.faults.hit(point, order)).toBe('drop');
    expect(first.faults.hit(point, order)).toBeUndefined();
  });

  it('reports events of a traced request at once, and those in memory later', async () => {
    control.traces.add('watched', 60_000);
    await control.channels.applied();
    const noted = { kind: 'logged', record: 'begin', forced: true } as const;
    first.trace.record('gid-1', 'watched', noted);
    second.trace.record('gid-1', 'other', noted);
    await until('it was told', () => control.events.of('gid-1').length === 1);
    expect(control.events.of('gid-1')).toMatchObject([{ process: 'inventory-1', what: noted }]);
    const { events, unreachable } = await control.channels.readEvents('gid-1');
    expect(events.map(({ process }) => process).sort()).toEqual(['inventory-1', 'inventory-2']);
    expect(unreachable).toEqual([]);
    await second.stop();
    expect((await control.channels.readEvents('gid-1')).unreachable).toEqual(['inventory-2']);
  });
});
