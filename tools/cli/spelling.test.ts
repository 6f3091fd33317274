import { expect, test } from '@jest/globals';
import type { Command } from 'commander';
import { newProgram } from './all-commands.js';
import { respellArguments } from './spelling.js';

const commandsOf = (command: Command): Command[] =>
  command.commands.flatMap((one) => [one, ...commandsOf(one)]);

/** The values that the action of a command line would receive. */
async function parse(line: string): Promise<object> {
  const program = newProgram();
  let parsed = {};
  for (const command of commandsOf(program))
    command.action(() => {
      parsed = { name: command.name(), args: command.processedArgs, ...command.opts() };
    });
  await program.parseAsync(respellArguments(program, line.split(' ')), { from: 'user' });
  return parsed;
}

test.each<[string, Record<string, unknown>]>([
  ['load --duration 1m --timeout 30s --warm_up=500ms', { duration: 60, timeout: 30_000, warmUp: 0.5 }],
  ['load --duration 30 --timeout 30', { duration: 30, timeout: 30 }],
  [
    'load --strategy least_conn --scenario Hot_SKU=2,ORDER',
    { strategy: 'least-conn', scenario: { 'hot-sku': 2, order: 1 } },
  ],
  [
    'load --rate 500/s --hot-client 20% --html My_Report.html',
    { rate: 500, hotClient: 20, html: 'My_Report.html' },
  ],
  ['order --protocol 2PC --timeout 1m --fault-ttl 5s', { protocol: '2pc', timeout: 60, faultTtl: 5_000 }],
  [
    'order --fault Coordinator.decision.after_log=PAUSE:3s@Coordinator_1',
    {
      fault: [
        {
          point: 'coordinator.decision.after-log',
          action: 'pause',
          durationMs: 3_000,
          process: 'coordinator-1',
        },
      ],
    },
  ],
  [
    'fault add Replica_Lag --ttl 5s --ms 2s --process Postgres_3',
    { args: ['replica-lag', undefined], ttl: 5, ms: 2_000, process: 'postgres-3' },
  ],
  ['process pause Order_1 --seconds 1500ms', { args: ['order-1'], seconds: 1.5 }],
  ['balance set IP_HASH --weight Order_1=300', { args: ['ip-hash'], weight: { 'order-1': 300 } }],
  ['settings set Cache.Filter=OFF', { args: [{ cache: { filter: false } }] }],
  ['lab Rolling_Restart', { name: 'rolling-restart' }],
  ['lab --state Raft', { name: 'lab', state: 'Raft' }],
  [
    'store --endpoints http://127.0.0.1:2379,localhost:2380',
    { endpoints: ['127.0.0.1:2379', 'localhost:2380'] },
  ],
])('`%s` is understood', async (line, expected) => {
  expect(await parse(line)).toMatchObject(expected);
});

test('every option for a time accepts a unit, and a bare number keeps its meaning', () => {
  const options = commandsOf(newProgram()).flatMap((command) => command.options);
  const times = options.filter(({ flags }) => /(?:<|--)(?:seconds|ms)\b/.test(flags));
  expect(times.length).toBeGreaterThan(20);
  for (const { flags, parseArg, defaultValue } of times) {
    const unit = flags.includes('seconds') ? 's' : 'ms';
    const value = Number(defaultValue ?? (unit === 's' ? 10 : 100));
    const read = [`${value}`, `${value}${unit}`].map((text) => parseArg?.(text, undefined));
    expect({ flags, read }).toEqual({ flags, read: [value, value] });
  }
});

test.each([
  ['statsu', 'Did you mean status?'],
  ['scale', 'Choose from up, down, '],
  ['load --rat 5', 'Did you mean --rate?'],
  ['process flush', 'Choose from kill, restart, '],
])('`%s` gets the hint "%s"', async (line, hint) => {
  const program = newProgram();
  let output = '';
  for (const command of [program, ...commandsOf(program)])
    command.configureOutput({ writeErr: (text) => (output += text) });
  await expect(program.parseAsync(line.split(' '), { from: 'user' })).rejects.toThrow('unknown');
  expect(output).toContain(hint);
});
