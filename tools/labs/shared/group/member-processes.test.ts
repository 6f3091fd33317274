import { expect, test } from '@jest/globals';
import { paxosActs } from '#simulator/paxos/scenarios.js';
import { MemberProcesses } from './member-processes.js';

test('a member that is killed with an unread event counts as crashed, although its connection is reset', async () => {
  const [act] = paxosActs('log', { scheme: 1, leader: false, seed: 1 });
  const crashed: string[] = [];
  const processes = await MemberProcesses.open({ paxos: act?.plan }, (member) => crashed.push(member));
  try {
    const pid = await processes.start('acceptor-1');
    process.kill(pid, 'SIGSTOP');
    const effects = processes.execute('acceptor-1', { kind: 'started' });
    process.kill(pid, 'SIGKILL');
    expect(await effects).toBeUndefined();
    expect(crashed).toEqual(['acceptor-1']);
  } finally {
    processes.close();
  }
}, 30_000);
