/** `npm run crash -- --histories` and `--judge`. */
import { readFileSync } from 'node:fs';
import { newProgress } from '#bootstrap/shared/progress.mjs';
import { printJson } from '#cli/options.js';
import { renderTable } from '#rendering/text-table.js';
import { Failure } from '#client/failure.js';
import { describeJudgement } from '../../../support/customer/check-history.js';
import type { History } from '../../../support/customer/history.js';
import { judge } from '../../../support/customer/judge/judge.js';
import { playRounds, type RoundReport } from './play-rounds.js';

/** After this many rounds, the next seed starts a shop with another configuration. */
const roundsPerShop = 12;

export async function checkHistories(minutes: number, firstSeed: number, json: boolean): Promise<void> {
  const progress = newProgress({ stream: process.stderr });
  const endMs = performance.now() + minutes * 60_000;
  const reports: RoundReport[] = [];
  const isDone = (rounds: number): boolean =>
    rounds === roundsPerShop || (rounds > 0 && performance.now() > endMs);
  for (let seed = firstSeed; performance.now() < endMs; seed += 1)
    reports.push(...(await playRounds({ seed, progress, isDone })));
  const sum = (pick: (report: RoundReport) => number): number =>
    reports.reduce((total, one) => total + pick(one), 0);
  const names = Object.keys(reports[0].counts) as (keyof RoundReport['counts'])[];
  const totals = {
    rounds: reports.length,
    failovers: sum(({ failovers }) => failovers),
    repairs: sum(({ repairs }) => repairs),
    ...Object.fromEntries(names.map((name) => [name, sum(({ counts }) => counts[name])])),
    failedRounds: sum(({ findings }) => Math.sign(findings.length)),
  };
  if (json) printJson({ totals, rounds: reports });
  else process.stdout.write(`\n${renderTotals(totals)}\n`);
  process.exitCode = Math.sign(totals.failedRounds);
}

/** Ends with the count of passed rounds, without which the search does not accept a run. */
export function renderTotals(totals: { rounds: number; failedRounds: number }): string {
  const header = Object.keys(totals).map((name) => name.replace('failedRounds', 'failed rounds'));
  const table = renderTable(header, [Object.values(totals).map(String)]);
  return `${table}\n\n${totals.rounds - totals.failedRounds} passed, ${totals.failedRounds} failed`;
}

export function judgeSavedHistory(file: string): void {
  const history = readHistory(file);
  const findings = describeJudgement(judge(history), history);
  const passed = `No violation in ${history.exchanges.length} requests.`;
  process.stdout.write(`${findings.length === 0 ? passed : findings.join('\n\n')}\n`);
  process.exitCode = Math.sign(findings.length);
}

function readHistory(file: string): History {
  try {
    const history = JSON.parse(readFileSync(file, 'utf8')) as History;
    if (Array.isArray(history.exchanges) && Array.isArray(history.events)) return history;
  } catch (error) {
    throw new Failure(`${file} cannot be read: ${(error as Error).message}`);
  }
  throw new Failure(`${file} is not a saved history.`);
}
