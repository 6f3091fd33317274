import { execFileSync } from 'node:child_process';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../e2e/wait-until.js';
import { itIf } from '../../support/run/it-if.js';
import { runsAll } from '../../support/run/runs-all.js';
import { deadlineMs, ScriptForTest } from './script-for-test.js';

jest.setTimeout(120_000);

const wrongPassword = '28P01';

/** Records the requests. Unless a test puts an `action` into the record, the action follows from the record and the report. */
class FailoverForTest {
  readonly requests: string[] = [];
  record: Record<string, string | number> = {
    epoch: 3,
    primary: 'postgres-1',
    phase: 'steady',
    mode: 'hot',
    synchronous: 'flush',
    'clone-order': 0,
    'set-aside-order': 0,
    create: 'no',
  };
  private readonly server = createServer((request, response) => {
    this.requests.push(`${request.method} ${request.url}`);
    if (request.method === 'POST') return void (this.isSilent || response.end('{"primary":"postgres-2"}'));
    const report = new URL(request.url!, 'http://failover').searchParams;
    const answer = { ...(report.has('state') && { action: this.decide(report) }), ...this.record };
    const lines = Object.entries(answer).map(([key, value]) => `${key}=${value}\n`);
    setTimeout(() => response.end(lines.join('')), this.recordDelayMs);
  });
  isSilent = false;
  recordDelayMs = 0;

  private decide(report: URLSearchParams): string {
    const isReplaced = this.record['primary'] !== 'postgres-1' && report.get('standby') === 'no';
    if (report.get('state') === 'running') return isReplaced ? 'stop' : 'run';
    if (isReplaced) return 'clone';
    if (report.get('data') === 'yes') return 'start';
    return this.record['create'] === 'yes' ? 'create' : 'wait';
  }

  async start(): Promise<string> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  get failovers(): number {
    return this.requests.filter((request) => request === 'POST /control/database/failover').length;
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}

// The script runs in a Linux container, and needs bash 4.3 and GNU's `timeout`.
const describeOnLinux = process.platform === 'linux' ? describe : describe.skip;

describeOnLinux('a database server of the chart (needs Linux)', () => {
  let server: ScriptForTest;

  beforeAll(async () => {
    server = new ScriptForTest();
    server.setPassword('postgres', 'first-of-postgres');
    server.setPassword('first', 'first-of-first');
    server.listDatabases('first');
    await server.start();
    await server.admits('first', 'first-of-first');
  });

  afterAll(() => server.remove());

  it('creates a database that is added to the list at run time, once its password exists', async () => {
    server.listDatabases('first', 'second');
    await server.says('waits for the password of second');
    server.setPassword('second', 'first-of-second');
    await server.admits('second', 'first-of-second');
    expect(await server.logIn('first', 'first-of-first')).toBe('admitted');
    expect(server.starts).toBe(1);
  });

  it('applies a corrected list after an invalid one', async () => {
    server.setPassword('pg_wrong', 'first-of-wrong');
    server.listDatabases('first', 'second', 'pg_wrong');
    await server.says('role name "pg_wrong" is reserved');
    server.setPassword('third', 'first-of-third');
    server.listDatabases('first', 'second', 'third');
    await server.admits('third', 'first-of-third');
  });

  it('applies a new password without a restart, and rejects the old one', async () => {
    server.setPassword('first', 'second-of-first');
    await server.admits('first', 'second-of-first');
    expect(await server.logIn('first', 'first-of-first')).toBe(wrongPassword);
    expect(server.starts).toBe(1);
  });

  it('takes any text as a password, also for replication, and ignores its line end', async () => {
    const password = `it's "a": \\q\\' :name $HOME & é;--`;
    for (const role of ['replicator', 'failover', 'first']) server.setPassword(role, `${password}\r\n`);
    await server.admits('first', password);
    expect(server.askAsReplica('IDENTIFY_SYSTEM')).toMatch(/^\d+\|1\|/);
  });

  it('waits for the end of a former pod with the same volume, and then starts', async () => {
    const stopFormer = await server.startBesideFormer();
    await server.says('waits for the end of another server that uses this volume');
    expect(await server.logIn('postgres', 'first-of-postgres')).toBe('ECONNREFUSED');
    await stopFormer();
    await server.admits('postgres', 'first-of-postgres');
  });

  it('refuses to start empty after the loss of its data', async () => {
    await server.stop();
    server.loseData();
    await server.start();
    await server.says('refuses to start with an empty database');
    expect(await server.logIn('postgres', 'first-of-postgres')).toBe('ECONNREFUSED');
  });
});

describeOnLinux('a member of a cluster (needs Linux)', () => {
  let server: ScriptForTest;
  let failover: FailoverForTest;
  let address: string;

  beforeEach(async () => {
    server = new ScriptForTest();
    server.setPassword('postgres', 'of-postgres');
    server.setPassword('first', 'of-first');
    server.listDatabases('first');
    server.write('mounted/secrets/admin-token', 'of-admin');
    failover = new FailoverForTest();
    address = await failover.start();
  });

  afterEach(async () => {
    await server.remove();
    failover.stop();
  });

  itIf(runsAll)('kills and restarts a server whose postmaster is stopped', async () => {
    failover.record = { ...failover.record, create: 'yes' };
    await server.start(address);
    await server.says('has its roles');
    server.signalPostmaster('SIGSTOP');
    await server.says('accepts no new connections, and is killed');
    await server.admits('first', 'of-first');
    expect(server.starts).toBe(2);
  });

  it('creates its first data after a promotion only if no server has any', async () => {
    await server.start(address);
    await server.says('has no data, and waits until a replica has been promoted');
    expect(failover.requests).toContainEqual(expect.stringMatching(/orders\/postgres-1\?data=no&/));
    failover.record = { ...failover.record, epoch: 4, create: 'yes' };
    await server.admits('first', 'of-first');
  });

  it('refuses to start empty if it had data, although the database failover permits it', async () => {
    server.write('scratch/had-data', '');
    failover.record = { ...failover.record, create: 'yes' };
    await server.start(address);
    await server.says('refuses to start with an empty database');
    const asked = failover.requests.length;
    await waitUntil('two more records', deadlineMs, () => failover.requests.length >= asked + 2 || undefined);
    expect(failover.requests.at(-1)).toMatch(/data=no&/);
  });

  it('starts with its data if the database failover has lost its record, and is not cloned', async () => {
    failover.record = { ...failover.record, create: 'yes' };
    await server.start(address);
    await server.admits('first', 'of-first');
    await server.stop();

    failover.record = { ...failover.record, epoch: 1, primary: 'postgres-2', create: 'no' };
    await server.start(address);
    await server.says('starts in its former role');
    const asked = failover.requests.length;
    await waitUntil('two more records', deadlineMs, () => failover.requests.length >= asked + 2 || undefined);
    await server.admits('first', 'of-first');
    expect(server.starts).toBe(2);
  });

  describe('beside a second server with the same data', () => {
    let other: ScriptForTest;

    beforeEach(async () => {
      other = new ScriptForTest();
      for (const role of ['postgres', 'first', 'replicator', 'failover'])
        for (const one of [server, other]) one.setPassword(role, `of-${role}`);
      other.listDatabases('first');
      [other.port = 0] = await findFreePorts(1);
      failover.record = { ...failover.record, create: 'yes' };
      await server.start(address);
      await server.says('has its roles');
      await server.stop();
      execFileSync('cp', ['-a', server.inVolume('shop'), other.inVolume('shop')]);
      await other.start();
      await other.admits('first', 'of-first');
      server.portOfOther = other.port;
      failover.record = { ...failover.record, epoch: 4, create: 'no' };
    });

    afterEach(() => other.remove());

    itIf(runsAll)(
      'keeps the writes of a stage without replicas, if the other server has become the primary',
      async () => {
        await server.start();
        await server.admits('first', 'of-first');
        await server.stop();
        failover.record = { ...failover.record, primary: 'postgres-2' };
        await server.start(address);
        await server.says('has run without replicas, and keeps its former data in');
      },
    );

    it('keeps its data if a forced promotion has passed it over', async () => {
      failover.record = { ...failover.record, primary: 'postgres-2', 'clone-order': 1, 'set-aside-order': 1 };
      await server.start(address);
      await server.says('was passed over by a forced promotion, and keeps its former data in');
    });

    it('reports an orderly stop and a crash, and waits if the answer says so', async () => {
      failover.record = { ...failover.record, action: 'start' };
      await server.start(address);
      await server.admits('first', 'of-first');
      expect(failover.requests).toContainEqual(
        expect.stringMatching(/data=yes&standby=no&.*state=stopped&first=yes&.*others=1$/),
      );
      failover.record = { ...failover.record, action: 'wait' };
      server.signalPostmaster('SIGKILL');
      await server.says('is held back until a replica has been promoted');
      expect(failover.requests.at(-1)).toMatch(/state=crashed&first=no&ran-alone=no&quick-deaths=1&/);
      expect(server.starts).toBe(2);
    });
  });

  it('hands over before a planned stop if it is the primary', async () => {
    await server.handOver(10, address);
    expect(failover.failovers).toBe(1);
    failover.record = { ...failover.record, primary: 'postgres-2' };
    await server.handOver(10, address);
    failover.record = { ...failover.record, primary: 'postgres-1', mode: 'cold' };
    await server.handOver(10, address);
    expect(failover.failovers).toBe(1);
  });

  it.each([
    ['at once', 0],
    ['when the time is up', 1_000],
  ])('stops without a successor after the time limit, if the record arrives %s', async (_when, delayMs) => {
    failover.isSilent = true;
    failover.recordDelayMs = delayMs;
    await server.handOver(1, address);
    expect(failover.failovers).toBe(1);
  });
});
