import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readExperiment } from '#experiments/file/read-experiment.js';
import { Source } from '#experiments/file/source.js';
import { judge } from '#experiments/judge.js';
import { slownessDoubts } from '#experiments/trial/idle-estimates.js';
import { repositoryRoot } from '#launcher/repository.js';

const hangMs = 300_000;

const slowPages = [/^slow-share /, /^share of monolith-2 /];
const busyDatabase = [/^success-rate /, /^statements /];
const storm = [/^success-rate /, /^amplification /];
const unconfirmedDebit = [/^damaged-orders /, /^the invariants hold: broken: /];
const wrongPoints = [/^the invariants hold: .* one point for each cent spent/];
const undelivered = [/^damaged-orders /, /^the invariants hold: .* exactly one bookDelivery/];

/** Each exercise, with the checks that fail in its starter and in its wrong cure. All other checks must hold. */
const exercises = [
  ['1-slow-pages', slowPages, slowPages],
  ['2-crawler', busyDatabase, busyDatabase],
  ['3-missing-order', [/^stale-reads /], [/^primary-reads /]],
  ['4-long-outage', storm, storm],
  ['5-paid-twice', [/^double-charges /], [/^double-charges /]],
  ['6-paid-but-rejected', unconfirmedDebit, unconfirmedDebit],
  ['7-wrong-points', wrongPoints, wrongPoints],
  ['8-full-van', undelivered, undelivered],
] as const;

/** The cause that the case of each starter must name. */
const causes = {
  '1-slow-pages': /“slow monolith-2 by 1(500ms|\.5s)”/,
  '2-crawler': /“delay postgres\S* by 100ms”/,
  '3-missing-order': /the read was answered from the replica postgres-2/,
  '4-long-outage': /^(?!.*pause).*retries multiplied the load/,
  '5-paid-twice': /under a new idempotency key, so the shop took the keys \S+(,| and) /,
  '6-paid-but-rejected': /gave up waiting for account-\d.*did its part of the rejected order/,
  '7-wrong-points': /bonus\S* \(version \S+\) undid this order/,
  '8-full-van': /the handler of delivery\S* failed in confirm/,
};

/** Returns the checks that the measured figures do not meet, as if other programs had not slowed the trial. */
function listUnmetChecks({ file, variants }) {
  const asIfIdle = variants.map((variant) => ({
    ...variant,
    trials: variant.trials.map((trial) => ({
      ...trial,
      doubts: trial.doubts.filter(({ code }) => !slownessDoubts.has(code)),
    })),
  }));
  return judge(readExperiment(new Source(file.name, file.text)), asIfIdle)
    .expectations.filter(({ verdict }) => verdict !== 'holds')
    .map(({ text, observed, verdict }) => `${verdict === 'fails' ? '' : 'undecided: '}${text}: ${observed}`);
}

/** On a busy machine the verdict may be "undecided". Even then, the measured figures must fail exactly these checks. */
function expectRun(path: string, failingChecks: readonly RegExp[], cause?: RegExp): void {
  const command = [join(repositoryRoot, 'bootstrap/cli.mjs'), 'run', `examples/workshop/${path}`, '--json'];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: repositoryRoot,
    encoding: 'utf8',
    timeout: hangMs,
  });
  expect(stdout.includes('"variants"') ? '' : `no report: ${stdout}${stderr}`).toBe('');
  const report = JSON.parse(stdout);
  expect(listUnmetChecks(report)).toEqual(failingChecks.map((check) => expect.stringMatching(check)));
  const { doubts } = report.variants[0].trials[0];
  expect(doubts.filter(({ code }) => !slownessDoubts.has(code))).toEqual([]);
  expect([failingChecks.length === 0 ? 0 : 1, ...(doubts.length > 0 ? [2] : [])]).toContain(status);
  // An undecided run has no failed check, and so may have no case.
  const hasCause = cause !== undefined && (status === 1 || report.case !== undefined);
  expect(report.case?.cause.en ?? '').toMatch(hasCause ? cause : /^/);
  if (status === 2) process.stderr.write(`${path}: ${report.answer}\n`);
}

describe.each(exercises)('exercise %s', (name, ofStarter, ofWrongCure) => {
  test.each([
    ['the starter fails', `${name}.yaml`, ofStarter, causes[name]],
    ['the wrong cure fails', `wrong-cures/${name}.yaml`, ofWrongCure, undefined],
    ['the solution passes', `solutions/${name}.yaml`, [], undefined],
  ])('%s', (_, path, failingChecks, cause) => expectRun(path, failingChecks, cause), hangMs);
});
