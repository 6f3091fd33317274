import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { etcdctl, EtcdForTest, type CommandResult } from '../etcd-for-test.js';
import { StoreForTest } from '../store-for-test.js';

interface Step {
  readonly args: readonly string[];
  readonly input?: string;
  /** For a command that does not end by itself. */
  readonly lines?: number;
}

const command = (text: string, more: Omit<Step, 'args'> = {}): Step => ({ args: text.split(' '), ...more });
const txn = (...parts: string[]): Step => command('txn', { input: `${parts.join('\n\n')}\n\n` });
const watch = (text: string, lines?: number): Step =>
  command(`watch ${text}`, lines === undefined ? {} : { lines });

/**
 * $1 is the first lease of the group, $member the first member, and $peer its address for other members. Each server
 * has its own $folder, since both run the steps at the same time.
 */
const groups: Readonly<Record<string, readonly Step[]>> = {
  'keys and ranges': [
    ...['a 1', 'b 3', 'c 2', 'b 4', 'empty', 'd/1 x', 'd/2 y'].map((pair) =>
      command(`put ${pair}`, { input: '' }),
    ),
    ...[
      'get a',
      'get a -w json',
      'get a d',
      'get a d -w fields',
      'get --prefix d/',
      'get --from-key b --limit 2',
      'get --from-key b --limit 2 -w json',
      'get --prefix d/ --keys-only',
      'get --prefix d/ --count-only -w json',
      'get --print-value-only b',
      'get a z --sort-by VALUE --order DESCEND',
      'get a z --sort-by VERSION',
      'get a z --sort-by MODIFY --order ASCEND',
      'get a z --sort-by CREATE --order DESCEND --limit 2',
      'get b --rev 3',
      'get b --rev 99',
      'get missing',
      'get missing -w json',
      'get --consistency s b',
      'put b 5 --prev-kv',
      'put b --ignore-value',
      'put missing --ignore-value',
      'put missing 1 --ignore-lease',
      'put b 6 --lease 1234',
      'del missing -w json',
      'del b --prev-kv',
      'del --prefix d/ -w json',
      'del a z --prev-kv -w json',
      'get --prefix d/ --rev 5',
    ].map((text) => command(text)),
    { args: ['get', ''] },
    { args: ['put', '', 'x'] },
    { args: ['del', '', '--prefix'] },
    { args: ['put', 'large', 'x'.repeat(100_000), '-w', 'json'] },
  ],
  transactions: [
    txn('value("t") = "1"', 'put t 2', 'put t 1\nget t'),
    txn('value("t") = "1"', 'put t 2\nget t', 'put t 1'),
    txn('version("t") > "1"\nmod("t") < "100"', 'get t\nput u 1\nget u', 'get u'),
    txn('create("absent") = "0"', 'put absent 1\ndel t', ''),
    txn('create("absent") = "0"', '', 'get absent\nget --prefix a'),
    txn('value("nothing") != "1"', 'get t', 'get u'),
    txn('', 'put x 1\nput x 2', ''),
    txn('', 'del --prefix x\nput x 2', ''),
    txn('', 'get x --rev 999', ''),
    txn('', 'get x', ''),
  ],
  watches: [
    ...['w/1 a', 'w/2 b', 'w/1 c'].map((pair) => command(`put ${pair}`)),
    command('del w/1'),
    // The empty value of the deletion is a line too.
    watch('w/1 --rev 2', 9),
    watch('--prefix w/ --rev 1 --prev-kv', 16),
    watch('--prefix w/ --rev 2 -w json', 1),
    watch('w/1 w/2 --rev 1', 9),
  ],
  leases: [
    command('lease grant 100'),
    command('put l/1 x --lease $1'),
    command('put l/2 y --lease $1'),
    command('get l/1 -w json'),
    command('lease timetolive $1 --keys'),
    command('lease keep-alive $1 --once'),
    command('lease list'),
    command('put l/2 z'),
    command('lease revoke $1'),
    command('get --prefix l/'),
    command('lease revoke $1'),
    command('lease timetolive $1'),
    command('lease keep-alive $1'),
    command('lease grant 9000000001'),
  ],
  'locks and elections': [
    command('lock mutex echo locked'),
    command('lock mutex', { lines: 1 }),
    command('elect office first', { lines: 2 }),
  ],
  'history and hashes': [
    ...['h 1', 'h 2', 'i 1', 'h 3'].map((pair) => command(`put ${pair}`)),
    command('del i'),
    command('endpoint hashkv'),
    command('endpoint hashkv --rev 3'),
    command('compaction 4'),
    command('endpoint hashkv'),
    command('get h --rev 3'),
    command('get h --rev 4'),
    command('compaction 4'),
    command('compaction 99'),
    watch('h --rev 2'),
    watch('h --rev 4', 3),
    command('endpoint hashkv --rev 2'),
    command('endpoint hashkv --rev 99'),
  ],
  operation: [
    command('endpoint health'),
    command('endpoint health --cluster'),
    command('endpoint status -w fields'),
    command('endpoint status --cluster'),
    command('member list'),
    command('member list -w json'),
    command('alarm list'),
    command('alarm disarm'),
    command('defrag'),
    command('check perf --help'),
    command('member remove 1234'),
    command('member promote 1234'),
    command('member promote $member'),
    command('move-leader 1234'),
    command('--user root:secret get a'),
    command('snapshot save $folder/snapshot'),
    command('member add two --learner --peer-urls=http://$peer'),
    command('member add two --learner --peer-urls=http://127.0.0.1:1'),
    command('member add three --peer-urls=nonsense'),
    command('member list'),
  ],
};

/** Debian's `etcdctl` gives the same answers with the store as with Debian's etcd, errors included. */
describe('the store beside etcd', () => {
  const etcd = new EtcdForTest();
  const store = new StoreForTest();

  for (const [group, steps] of Object.entries(groups)) {
    describe(group, () => {
      beforeAll(async () => {
        await Promise.all([etcd.start(), store.start()]);
      });
      afterAll(async () => {
        etcd.stop();
        await store.stop();
      });

      it('has the same answers', async () => {
        const [expected, actual] = await Promise.all([
          answersOf(etcd.address, steps),
          answersOf(store.address, steps),
        ]);
        expect(actual).toEqual(expected);
      }, 300_000);
    });
  }
});

async function answersOf(address: string, steps: readonly Step[]): Promise<string[]> {
  const { output } = await etcdctl(address, ['member', 'list']);
  const [, member = '', peer = ''] = /^(\w+), .*?http:\/\/([\d.:]+), /.exec(output) ?? [];
  const folder = mkdtempSync(path.join(tmpdir(), 'etcdctl-'));
  const names = new Map([
    [folder, '$folder'],
    [member, '$member'],
    [peer, '$peer'],
  ]);
  const answers: string[] = [];
  for (const { args, ...options } of steps) {
    const lease = [...names].find(([, name]) => name === '$1')?.[0] ?? '';
    const filled = args.map((arg) =>
      arg.replace('$1', lease).replace('$member', member).replace('$peer', peer).replace('$folder', folder),
    );
    const result = await etcdctl(address, filled, options);
    const [, granted] = /^lease (\w+) granted/.exec(result.output) ?? [];
    if (granted !== undefined && !names.has(granted)) names.set(granted, `$${names.size - 2}`);
    answers.push(`etcdctl ${args.join(' ').slice(0, 100)}\n${plain(result, address, names)}`);
  }
  return answers;
}

/** Removes what differs between two servers of the same kind: ids and their order, addresses, sizes and times. */
function plain({ code, output, errors }: CommandResult, address: string, names: Map<string, string>): string {
  let text = `exit code ${code}\n${output}${errors}`.replaceAll(address, 'ADDRESS');
  for (const [value, name] of names) text = text.replaceAll(value, name);
  return text
    .replace(/^\{"level":"warn".*?"error":/gm, '{"error":')
    .replace(/"(cluster_id|member_id|raft_term|ID|lease)":\d+/g, '"$1":N')
    .replace(/"(ClusterID|MemberID|ID|Leader|RaftTerm|RaftIndex|RaftAppliedIndex|DBSize)" : \d+/g, '"$1" : N')
    .replace(/(?<=, (?:true|false), (?:true|false), )\d+, \d+, \d+/g, 'TERM, INDEX, APPLIED')
    .replace(/http:\/\//g, '')
    .replace(/(?<=attached keys\(\[)[^\]]*/, (keys) => keys.split(' ').sort().join(' '))
    .replace(/remaining\(\d+s\)/, 'remaining(N)')
    .replace(/"ts":[^,]+|"took":[\d.]+|took = [\d.µm]+s|[\d.]+ ?[kM]?B\b/g, 'N')
    .replace(/(?<=ETCD_INITIAL_CLUSTER=").*(?=")/, (members) => members.split(',').sort().join(','))
    .replace(/\b[0-9a-f]{12,16}\b/g, 'ID')
    .replace(/ +ID\b/g, ' ID') // etcdctl pads a random ID of fewer than 16 digits with spaces.
    .replace(/(?:^.*, (?:started|unstarted), .*\n)+/gm, (members) => members.split('\n').sort().join('\n'));
}
