/** Whole comparisons of one to three minutes each. With COMPARISONS=5, four of five must be right. None may be wrong. */
import { spawn } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { compare } from '../own-servers-for-test.js';
import { cases } from './own-server-cases.js';

/** Most servers only sleep, so that comparisons on separate servers can run side by side. */
const sideBySide = Number(process.env['SIDE_BY_SIDE'] ?? 1);
const count = Number(process.env['COMPARISONS'] ?? 1);

test.each(Object.keys(cases))(
  '%s',
  async (name) => {
    const { servers, options, right, busyLoops = 0 } = cases[name];
    // A loop also ends by itself, in case this process is killed.
    const spin = 'const parent = process.ppid; for (;;) process.kill(parent, 0);';
    const loops = Array.from({ length: busyLoops }, () =>
      spawn(process.execPath, ['-e', spin], { stdio: 'ignore' }),
    );
    const results = [];
    try {
      while (results.length < count) {
        const runs = Array.from({ length: Math.min(sideBySide, count - results.length) }, (_, index) =>
          compare(servers(), [...options, '--seed', String(results.length + index + 1)]),
        );
        results.push(...(await Promise.all(runs)).map(({ result }) => result));
      }
    } finally {
      for (const loop of loops) loop.kill();
    }
    const answers = results.map(({ outcome, winners }) => winners[0] ?? outcome);
    const seconds = results.map(({ tookSeconds }) => Math.round(tookSeconds));
    process.stderr.write(`${JSON.stringify({ name, answers, seconds })}\n`);
    expect([...right, 'unknown']).toEqual(expect.arrayContaining(answers));
    expect(results.flatMap(({ doubts }) => doubts.filter(({ server }) => server))).toEqual([]);
    expect(answers.filter((answer) => right.includes(answer)).length).toBeGreaterThanOrEqual(
      Math.floor(0.8 * count),
    );
  },
  count * 300_000,
);
