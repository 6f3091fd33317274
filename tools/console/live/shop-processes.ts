import { ControlClient } from '#client/control-client.js';
import type { Cluster } from '#client/database-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { observerCorrelationId, pulseSchema } from '#contract/console/pulse.js';
import type { Topology } from '#contract/control/schemas.js';
import { listedMembersSchema, type ListedMembers } from '#contract/membership/listed-members.js';
import { ObservedProcess, type Observation, type Request } from './observed-process.js';
import { RepeatedRequest } from './repeated-request.js';

/** Longer than a pause for a demonstration, so that its end is detected at once. */
const timeoutMs = 8_000;
/** Observer headers keep these requests out of the traffic. */
const headers = { 'x-correlation-id': observerCorrelationId };

interface ShopAccess {
  readonly frontDoor: string;
  readonly adminToken: string;
  readonly hasNginx: boolean;
}

/** The processes of one topology, which the console queries directly. */
export class ShopProcesses {
  private readonly all: readonly ObservedProcess[];
  private readonly nginx: ObservedProcess | undefined;
  private latestMembers: ListedMembers | undefined;

  constructor(
    readonly topology: Topology,
    private readonly access: ShopAccess,
  ) {
    this.all = topology.processes.map(({ name, service, httpAddress }) => {
      const url = `http://${httpAddress}`;
      const pulse = new RepeatedRequest(`${url}/pulse`, headers, timeoutMs);
      const requests = [() => readPulse(pulse)];
      // In turn, so that the control plane gets no more requests than the others.
      if (service === 'control-plane') requests.push(this.readMembers(url));
      return new ObservedProcess({ name, service, requests });
    });
    if (access.hasNginx)
      this.nginx = new ObservedProcess({ name: 'nginx', service: 'nginx', requests: [this.askNginx()] });
  }

  /** Resolves after all responses. */
  async ask(): Promise<void> {
    await Promise.all(this.observed.map((process) => process.ask()));
  }

  observe(): {
    processes: Observation[];
    nginx: Observation | undefined;
    members: ListedMembers | undefined;
  } {
    const processes = this.all.map((process) => process.observe());
    const controlPlane = processes.find(({ service }) => service === 'control-plane');
    return {
      processes,
      nginx: this.nginx?.observe(),
      members: controlPlane?.state === 'responding' ? this.latestMembers : undefined,
    };
  }

  /** Asks a database failover at its own address, which works also while nginx is down. */
  async readClusters(): Promise<Cluster[] | undefined> {
    const failover = this.topology.processes.find(
      ({ service }, index) => service === 'database-failover' && this.all[index]?.state === 'responding',
    );
    if (failover === undefined) return undefined;
    const client = new FrontDoorClient(`http://${failover.httpAddress}`, headers);
    return new ControlClient(client, this.access.adminToken).database.pollAll();
  }

  /** Begins anew after a time without viewers. */
  forget(): void {
    for (const process of this.observed) process.forget();
  }

  private get observed(): readonly ObservedProcess[] {
    return this.nginx === undefined ? this.all : [...this.all, this.nginx];
  }

  private readMembers(controlPlane: string): Request {
    const authorization = `Bearer ${this.access.adminToken}`;
    const request = new RepeatedRequest(
      `${controlPlane}/control/members`,
      { ...headers, authorization },
      timeoutMs,
    );
    return async () => {
      this.latestMembers = listedMembersSchema.safeParse(parseJson(await request.send())).data;
      return undefined;
    };
  }

  /** nginx itself responds to /healthz. */
  private askNginx(): Request {
    const request = new RepeatedRequest(`${this.access.frontDoor}/healthz`, headers, timeoutMs);
    return () => request.send().then(() => undefined);
  }
}

async function readPulse(request: RepeatedRequest): ReturnType<Request> {
  return pulseSchema.safeParse(parseJson(await request.send())).data;
}

/** @returns undefined for another text, for example a page with an error */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
