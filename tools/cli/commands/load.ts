import { Option, type Command } from 'commander';
import { z } from 'zod';

import { Failure } from '#client/failure.js';
import { describeMachines } from '#contract/machines.js';
import { consistencyLevels, protocolNames } from '#contract/choices.js';
import { withCleanup, type Cleanup } from '#shop-access/cleanup.js';
import { withoutQuotas } from '#shop-access/load/without-quotas.js';
import { withVersions } from '#shop-access/observe/versions.js';
import { findLiveRun } from '#launcher/state/run-record.js';
import { lockShop } from '#launcher/state/shop-lock.js';
import { findCapacity } from '#shop-access/load/find-capacity.js';
import { judgeLoad, SecondsReport, type LoadEvent } from '#shop-access/load/load-events.js';
import { loadInCluster, maxPods } from '#shop-access/load/load-in-cluster.js';
import { loadParams, maxRate } from '#shop-access/load/load-params.js';
import { useStrategy } from '#shop-access/load/use-strategy.js';
import { verdictOf, type RunEvent } from '#labs/shared/run-lab.js';
import { defaultMaxP99Ms } from '#load/capacity-search.js';
import { arrivalKinds, maxClients, type LoadPlan } from '#load/load-plan.js';
import { errorCount, type LoadResult } from '#load/load-result.js';
import { renderCsv, renderLog } from '#load/report/load-csv.js';
import { renderLoadHtml } from '#load/report/load-html.js';
import { summarizeLoad } from '#load/report/load-summary.js';
import { describeRequests } from '#load/requests/read-requests.js';
import { defaultRetry, retryKeys, retryLimits } from '#load/retry-policy.js';
import { runLoad, type LoadProgress } from '#load/run-load.js';
import { scenarios } from '#load/scenarios.js';
import { findServer, type FoundShop } from '../find-shop.js';
import { labOptions } from '../lab-options.js';
import { eventsOption, newEventOutput } from '../lab-output.js';
import { planLoad, workersFor, type LoadOptions } from '../load-options.js';
import { addShopOptions, duration, percent, printJson, wholeNumber } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';
import { newRequestsOptions } from '../requests-options.js';
import { describeCapacity, renderCapacityHtml } from '../reports/capacity-report.js';
import { describeLoad, loadTexts } from '../reports/load-text.js';
import { clearStatus, showStatus, tellInterrupted } from '../status-line.js';

interface LoadCommandOptions extends LoadOptions {
  readonly csv?: string;
  readonly html?: string;
  readonly events?: true;
  readonly findCapacity?: true;
  readonly p99?: number;
}

const maxConnections = 10_000;
const defaultPods = 2;

export function addLoad(program: Command): void {
  const command = program.command('load').description(loadTexts.summary);
  for (const option of labOptions(loadParams, loadTexts.params)) command.addOption(option);
  command
    .option('--closed', 'closed loop: each of --connections clients sends its next request after a response')
    .option('--get <path...>', 'paths to request instead of a scenario');
  for (const option of newRequestsOptions(['get', 'protocol', 'inCluster'])) command.addOption(option);
  command
    .addOption(
      new Option('--protocol <name>', 'commit protocol of the orders (default: the one of the shop)').choices(
        protocolNames,
      ),
    )
    .addOption(
      new Option(
        '--consistency <level>',
        'consistency level of the reads (default: the one of the shop)',
      ).choices(consistencyLevels),
    )
    .option(
      '--header <line>',
      "header of every request, as in 'X-Tenant: blue'; can be repeated",
      (line: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), line],
    );
  addShopOptions(
    addCapacityOptions(addRetryOptions(addSendingOptions(command)))
      .option('--csv <file>', 'file for the figures of each second')
      .option('--html <file>', 'file for a report with plots')
      .option('--log <file>', 'file for the times at which each request was due, sent and answered'),
  )
    .addOption(eventsOption())
    .addHelpText('after', loadHelp)
    .action((options: LoadCommandOptions) =>
      options.findCapacity ? searchCapacity(options) : load(options),
    );
}

const loadHelp = `
Scenarios:
${Object.entries(scenarios)
  .map(([name, text]) => `  ${name.padEnd(12)}${text}`)
  .join('\n')}

A latency begins at the scheduled start of its request. Errors are counted separately. Exit code 1: requests failed,
none was answered, or the load tester did not keep its schedule. With --find-capacity: no rate was served, or the
limit was the load tester or another program. Ctrl-C ends a load early, and reports the time until then.
`;

function addSendingOptions(command: Command): Command {
  return command
    .option(
      '--clients <number>',
      'number of clients, each with its own address and connections (default: 16)',
      wholeNumber(1, maxClients),
    )
    .option(
      '--accounts <number>',
      'number of customers that the clients share (default: one for each client)',
      wholeNumber(1, maxClients),
    )
    .addOption(
      new Option(
        '--arrivals <name>',
        'even gaps between requests, or those of a Poisson process (default: regular)',
      )
        .choices(arrivalKinds)
        .conflicts('closed'),
    )
    .option('--hot-client <percent>', 'share of the requests that come from one client', percent(1, 99))
    .option(
      '--connections <number>',
      'maximum number of connections (default: 1024, closed loop: 64)',
      wholeNumber(1, maxConnections),
    )
    .option('--timeout <ms>', 'deadline of each attempt in ms', duration(1, 120_000), 10_000)
    .option(
      '--workers <number>',
      'number of sending processes (default: as many as the rate needs)',
      wholeNumber(1, 64),
    )
    .addOption(new Option('--in-cluster', 'send from the pods of a Job; needs --kube').conflicts('workers'))
    .addOption(
      new Option('--pods <number>', `number of pods of --in-cluster (default: ${defaultPods})`)
        .argParser(wholeNumber(1, maxPods))
        .implies({ inCluster: true })
        .conflicts('workers'),
    )
    .option(
      '--seed <number>',
      'seed of the random choices; the same seed sends the same requests',
      wholeNumber(0, 0x7fffffff),
      1,
    )
    .option('--i-own-this-target', 'confirmation for a target on another machine')
    .option('--insecure', 'accept any certificate of an https:// target on another machine');
}

function addRetryOptions(command: Command): Command {
  return command
    .option(
      '--attempts <number>',
      `most attempts of a request (default: 1, or ${defaultRetry.attempts} with one of the next five options)`,
      wholeNumber(1, retryLimits.maxAttempts),
    )
    .option(
      '--backoff <ms>',
      'longest random pause before the first retry; doubles with each (default: 0)',
      duration(0, retryLimits.maxPauseMs),
    )
    .option(
      '--retry-budget <percent>',
      'most retries and hedges as a share of the requests (default: no limit)',
      percent(1, 100),
    )
    .addOption(
      new Option(
        '--retry-key <name>',
        'idempotency key of a retried or hedged order (default: same)',
      ).choices(retryKeys),
    )
    .option('--ignore-retry-after', 'retry without the wait that Retry-After asks for')
    .option(
      '--hedge <ms>',
      'send a second attempt if the first has no response after this time (default: never)',
      duration(1, retryLimits.maxPauseMs),
    );
}

function addCapacityOptions(command: Command): Command {
  const ofOneLoad = [
    ...[
      'rate',
      'shape',
      'peak',
      'steps',
      'period',
      'duration',
      'warmUp',
      'closed',
      'timeout',
      'csv',
      'log',
      'events',
    ],
    ...['attempts', 'backoff', 'retryBudget', 'retryKey', 'ignoreRetryAfter', 'hedge'],
  ];
  return command
    .addOption(
      new Option(
        '--find-capacity',
        'find the highest rate that the shop serves, its range, and the bottleneck',
      ).conflicts(ofOneLoad),
    )
    .addOption(
      new Option('--p99 <ms>', `bound of the p99 latency for --find-capacity (default: ${defaultMaxP99Ms})`)
        .argParser(duration(1, 10_000))
        .implies({ findCapacity: true })
        .conflicts(ofOneLoad),
    );
}

/** The launcher's limit. Each new account needs 0.3 s of CPU time. */
const maxPreparationMs = 120_000;

async function searchCapacity(options: LoadCommandOptions): Promise<void> {
  const { html, strategy, workers, inCluster, p99: maxP99Ms = defaultMaxP99Ms } = options;
  prepareOutputFiles({ html }, { requests: options.requests });
  const shop = await findServer(options);
  const capacity = await withCleanup(async (cleanup) => {
    const send = chooseSenders(options, cleanup);
    const state = shop.launched?.state;
    cleanup.onInterrupt(() => tellInterrupted('before the capacity was found, so there is no report'));
    if (state !== undefined) cleanup.defer(lockShop(state, 'load'));
    if (strategy !== undefined) await useStrategy(shop, strategy, cleanup);
    const plan = await prepareLoad(shop, options);
    for (const text of describeSource(plan)) process.stderr.write(`${text}\n`);
    return findCapacity(cleanup, plan, {
      maxP99Ms,
      maxRate,
      state,
      send,
      workersFor: workers === undefined && !inCluster ? workersFor : undefined,
      // `control` throws without an admin token.
      members: { find: async () => shop.control.members.find() },
      warmsUpFully: true,
      withCurve: html !== undefined,
      report: (text) => showStatus(`finding the capacity: ${text}`),
    });
  });
  clearStatus();
  if (options.json) printJson(capacity);
  else process.stdout.write(`\n${[describeCapacity(capacity), ...listMachines(shop)].join('\n')}\n`);
  if (html !== undefined) writeOutputFile(html, renderCapacityHtml(capacity, shop.url, new Date()));
  const { kind } = capacity.bottleneck;
  process.exitCode = capacity.rate === 0 || kind === 'generator' || kind === 'starved' ? 1 : 0;
}

async function load(options: LoadCommandOptions): Promise<void> {
  const emit: Emit = options.events ? newEventOutput() : () => undefined;
  const { csv, log, html } = options;
  try {
    prepareOutputFiles({ csv, log, html }, { requests: options.requests });
    const shop = await findServer(options);
    const [result, versions] = await withVersions(shop, () =>
      withCleanup((cleanup) => measure(shop, options, cleanup, emit)),
    );
    emit({ kind: 'result', code: 'result', ...summarizeLoad(result) });
    const verdicts = judgeLoad(result);
    for (const verdict of verdicts) emit(verdict);
    report(result, shop, options, { versions });
    process.exitCode = verdicts.every(({ ok }) => ok) ? 0 : 1;
  } catch (error) {
    if (!options.events) throw error;
    emit(verdictOf(error));
    process.exitCode = 1;
  }
}

function report(
  result: LoadResult,
  shop: FoundShop,
  options: LoadCommandOptions,
  { versions, interrupted }: { versions?: string | undefined; interrupted?: true },
): void {
  const { csv, log, html, json, events } = options;
  const machines = listMachines(shop);
  const notes = [...describeSource(result.plan), ...machines, ...(versions === undefined ? [] : [versions])];
  clearStatus();
  if (json) printJson({ ...summarizeLoad(result), machines: machines[0], versions, interrupted });
  else if (!events) process.stdout.write(`\n${[describeLoad(result), ...notes].join('\n')}\n`);
  // After the figures are printed, so that a full disk does not lose them.
  if (csv !== undefined) writeOutputFile(csv, renderCsv(result));
  if (log !== undefined) writeOutputFile(log, renderLog(result.log));
  if (html !== undefined) writeOutputFile(html, renderLoadHtml(result, new Date(), notes));
}

/** @param result undefined if the load has not begun */
function reportInterrupted(
  result: LoadResult | undefined,
  shop: FoundShop,
  options: LoadCommandOptions,
): void {
  if (result === undefined || result.plan.durationMs === 0)
    return tellInterrupted('before the measurement began, so there is no report');
  tellInterrupted(`after ${(result.plan.durationMs / 1000).toFixed(1)} s of the measurement`);
  report(result, shop, options, { interrupted: true });
}

/** The password hashes of the new accounts would keep a small machine busy for seconds. */
async function prepareLoad(shop: FoundShop, options: LoadOptions): Promise<LoadPlan> {
  const plan = await withoutQuotas(shop.launched?.state, maxPreparationMs, () => planLoad(shop, options));
  // Many clients resend nothing, so a resend would hide what a reload or a restart costs them.
  return { ...plan, resends: false };
}

function describeSource({ requestCounts }: LoadPlan): string[] {
  return requestCounts === undefined ? [] : [describeRequests(requestCounts)];
}

/** A sentence for the reports of a shop whose machines have CPU quotas. */
function listMachines({ launched }: FoundShop): string[] {
  const text = describeMachines(launched && findLiveRun(launched.state)?.machines);
  return text === undefined ? [] : [text];
}

type Emit = (event: LoadEvent | RunEvent) => void;

async function measure(
  shop: FoundShop,
  options: LoadCommandOptions,
  cleanup: Cleanup,
  emit: Emit,
): Promise<LoadResult> {
  const run = chooseSenders(options, cleanup);
  if (shop.launched !== undefined) cleanup.defer(lockShop(shop.launched.state, 'load'));
  /** Undefined until the load has begun. */
  let awaitResult: (() => Promise<LoadResult>) | undefined;
  cleanup.onInterrupt(async () => reportInterrupted(await awaitResult?.(), shop, options));
  const params = z.object(loadParams.shape).parse(options);
  emit({ kind: 'step', code: 'start', lab: 'load', params });
  const { strategy, warmUp } = params;
  if (strategy !== undefined) {
    emit({ kind: 'step', code: 'set-strategy', strategy });
    await useStrategy(shop, strategy, cleanup);
  }
  emit({ kind: 'step', code: 'open-accounts' });
  const plan = await prepareLoad(shop, options);
  emit({ kind: 'step', code: 'warm-up', seconds: warmUp });
  const seconds = new SecondsReport(emit);
  let isMeasuring = false;
  const onProgress = (progress: LoadProgress): void => {
    if (!options.events) return tellProgress(progress, plan.durationMs);
    const { atMs: sinceMs } = progress;
    if (!isMeasuring && sinceMs >= 0)
      emit({ kind: 'step', code: 'measure', seconds: params.duration, sinceMs });
    isMeasuring = sinceMs >= 0;
    seconds.update(progress);
  };
  // Pods may take minutes to start, and a load that has not begun has nothing to report.
  const aborting = new AbortController();
  cleanup.onInterrupt(() => {
    if (awaitResult === undefined) aborting.abort(new Failure('The load test was stopped early.'));
  });
  const onStart = (): void => void (awaitResult = () => sending);
  const sending: Promise<LoadResult> = run(plan, {
    onStart,
    onProgress,
    signal: aborting.signal,
    finish: cleanup.interruption,
  });
  const result = await sending;
  seconds.update({ atMs: Infinity, seconds: result.seconds });
  return result;
}

function chooseSenders(
  { inCluster, pods = defaultPods, release }: LoadOptions,
  cleanup: Cleanup,
): typeof runLoad {
  if (!inCluster) return runLoad;
  if (release !== undefined) return loadInCluster(release, pods, cleanup);
  throw new Failure('--in-cluster and --pods need a shop in Kubernetes: add --kube NAMESPACE/RELEASE.');
}

function tellProgress({ atMs, last, total }: LoadProgress, durationMs: number): void {
  if (last === undefined) {
    showStatus('warm-up');
    return;
  }
  const p99Ms = last.latency.quantileUs(0.99) / 1000;
  showStatus(
    `${Math.floor(atMs / 1000)} of ${durationMs / 1000} s: ${last.latency.count}/s answered, p99 ${p99Ms.toFixed(1)} ms, ${errorCount(total)} errors`,
  );
}
