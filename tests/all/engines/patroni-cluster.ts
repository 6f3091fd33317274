import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { freezeTree } from '#launcher/system/freeze-tree.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { findProcess } from '#launcher/system/process-table.js';
import { postgresAnswers } from '#launcher/system/readiness.js';
import { repositoryRoot } from '#launcher/repository.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { EngineProcess } from '../../system/integration/engine-process.js';
import { PatroniForTest } from '../../system/integration/patroni-for-test.js';

const deadlineMs = 120_000;
/** Each question costs Patroni several milliseconds of CPU time. */
const pollMs = 400;

/** Three members of Patroni behind HAProxy, with the files of deploy/engines. */
export class PatroniCluster {
  members: readonly PatroniForTest[] = [];
  primaryPort = 0;
  replicasPort = 0;
  private readonly haproxy: EngineProcess;

  /** @param name of the cluster, with which the names of its programs begin */
  constructor(
    private readonly folder: string,
    private readonly name: string,
  ) {
    this.haproxy = new EngineProcess('haproxy', folder, `${name}-haproxy`);
  }

  async start(etcdUrls: readonly string[]): Promise<void> {
    const [primaryPort = 0, replicasPort = 0, ...free] = await findFreePorts(8);
    Object.assign(this, { primaryPort, replicasPort });
    const store = etcdUrls.map((url) => new URL(url).host);
    const variables: Record<string, string> = {
      PRIMARY_ADDRESS: `127.0.0.1:${primaryPort}`,
      REPLICAS_ADDRESS: `127.0.0.1:${replicasPort}`,
    };
    this.members = [1, 2, 3].map((number) => {
      const [postgres = 0, rest = 0] = free.splice(0, 2);
      variables[`POSTGRES_${number}`] = `127.0.0.1:${postgres}`;
      variables[`PATRONI_PORT_${number}`] = String(rest);
      return new PatroniForTest({
        name: `${this.name}-${number}`,
        scope: this.name,
        folder: this.folder,
        store,
        ports: { postgres, rest },
      });
    });
    for (const member of this.members) member.start();
    const configuration = readFileSync(path.join(repositoryRoot, 'deploy/engines/haproxy.cfg'), 'utf8');
    this.haproxy.start(['-db', '-f', this.haproxy.write('haproxy.cfg', configuration)], variables);
    await this.settle();
    await waitUntil(
      "HAProxy's route to the leader",
      deadlineMs,
      async () => (await postgresAnswers(primaryPort)) || undefined,
    );
  }

  /** @param former a member that does not count */
  findLeader(former?: PatroniForTest): Promise<PatroniForTest> {
    return waitUntil("Patroni's leader", deadlineMs, async () => {
      for (const member of this.members)
        if (member !== former && (await member.call('/primary'))?.ok === true) return member;
      return delay(pollMs, undefined);
    });
  }

  /** Waits until both replicas follow the leader, and Patroni may promote one. @returns the leader */
  settle({ isSynchronous = true } = {}): Promise<PatroniForTest> {
    return waitUntil('two replicas that follow the leader', deadlineMs, async () => {
      const leader = await this.findLeader();
      const text = `SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'`;
      const states = (await leader.query(text).catch(() => [])).map((row) => row['sync_state']);
      const roles = await Promise.all(this.members.map((member) => member.role()));
      const hasMode = [states.includes('sync'), roles.includes('sync_standby')].every(
        (is) => is === isSynchronous,
      );
      return states.length === 2 && !roles.includes(undefined) && hasMode ? leader : delay(pollMs, undefined);
    });
  }

  /** As `patronictl switchover` does. */
  async switchOver(leader: PatroniForTest): Promise<void> {
    const response = await leader.call('/switchover', 'POST', { leader: leader.name }, deadlineMs);
    // 503: the switchover has begun, and outlasts twice `loop_wait`.
    assert.ok(response?.ok === true || response?.status === 503, await response?.text());
  }

  /** As `patronictl edit-config` does. */
  async configure(settings: object): Promise<void> {
    const response = await (await this.findLeader()).call('/config', 'PATCH', settings, deadlineMs);
    assert.ok(response?.ok === true, await response?.text());
  }

  /** From now on, the replicas get nothing of the leader's log. */
  async stallReplication(leader: PatroniForTest): Promise<void> {
    for (const { pid } of await leader.query('SELECT pid FROM pg_stat_replication')) {
      const sender = findProcess(Number(pid));
      if (sender !== undefined) freezeTree(sender);
    }
  }

  async stop(): Promise<void> {
    this.haproxy.kill();
    await Promise.all(this.members.map((member) => member.stop()));
  }
}
