/** The sentences of `balance compare`: the outcome, its reasons, and what limits it. */
import { whole } from '#rendering/figures.js';
import { keepaliveByDefault } from '../nginx/candidate.js';
import type { Doubt, OwnResult } from '../own-result.js';
import type { PathCheck } from '../replay/check-statuses.js';
import type { StrategyRow } from '../rows.js';
import {
  describeFactors,
  describeGains,
  describeMainGain,
  describeMargins,
  describeOpenQuestion,
  list,
  ms,
  percent,
} from './sentences.js';

export interface Verdict {
  readonly headline: string;
  /** A line for each figure of the winner. */
  readonly gains: readonly string[];
  readonly reasons: readonly string[];
}

export function describeVerdict(result: OwnResult): Verdict {
  const { outcome, winners, doubts, strategies, baseline, by } = result;
  const at = `at ${describeRate(result.rate, result)}`;
  const [best, usual] = [winners[0], baseline].map((name) =>
    strategies.find(({ strategy }) => strategy === name),
  );
  if (outcome === 'unknown' || usual === undefined)
    return {
      headline:
        doubts[0]?.code === 'replay-differs'
          ? '? Unknown: the replay does not resemble your log, so nothing was compared.'
          : '? Unknown: this run cannot tell which candidate is best, and advises none.',
      gains: [],
      reasons: [...doubts.map((doubt) => describeDoubt(doubt, result)), ...describeOverload(result)],
    };
  const worse = strategies.filter(({ duel }) => duel?.standing === 'worse').map(({ strategy }) => strategy);
  if (best === undefined)
    return {
      headline: `= Equal: ${at}, no candidate beats ${baseline}, so keep it.`,
      gains: [],
      reasons: [
        `No candidate gains more than ${describeMargins(usual)}.`,
        ...(worse.length > 0 ? [`Clearly worse: ${list.format(worse)}.`] : []),
        ...describeOverload(result),
        'Another --rate or other requests can give another result.',
      ],
    };
  if (best.duel === undefined)
    return {
      headline: `✓ Better: ${at}, ${baseline} beats every other candidate.`,
      gains: strategies.flatMap(({ strategy, duel }) =>
        duel === undefined ? [] : `${strategy}: ${describeGains(duel, by).join('; ')}`,
      ),
      reasons: describeOverload(result),
    };
  const others = winners.slice(1);
  return {
    headline: `✓ Better: use ${best.strategy}. ${describeMainGain(best.duel, by)}`,
    gains: describeFactors(best.duel, by),
    reasons: [
      `Measured against ${baseline} ${at}.`,
      ...describeOverload(result),
      ...explain(best, usual),
      ...(others.length > 0
        ? [`Also better than ${baseline}, and not clearly behind: ${list.format(others)}.`]
        : []),
    ],
  };
}

/** Such as `195 requests/s, 1.5 times the rate of your log`. */
function describeRate(rate: number, { logRate }: OwnResult): string {
  const digits = (value: number): string =>
    value >= 10 ? whole(value) : String(Number(value.toPrecision(2)));
  return `${digits(rate)} requests/s${logRate === undefined ? '' : `, ${digits(rate / logRate)} times the mean rate of your log`}`;
}

function describeOverload(result: OwnResult): string[] {
  return result.overloaded.map(
    ({ server, rate, capacity }) =>
      `${server} is overloaded under ${result.baseline}: it gets ${whole(rate)} requests/s, and can serve ${whole(capacity)}. ` +
      `That begins at about ${describeRate((result.rate * capacity) / rate, result)}. The queue keeps growing, so a lasting load does more harm than these short blocks show.`,
  );
}

function describeDifference({ path, candidate, logged, replayed, checked, differing }: PathCheck): string {
  const skip = `--skip '${path.replace(/^\S+ /, '')}'`;
  const remedies: [RegExp, string][] = [
    [/^40[13]$/, "A log has no credentials: give --header 'Cookie: …' or --header 'Authorization: …'"],
    [
      /^3/,
      "Give the whole site as --candidate, or the --header that the servers expect: 'X-Forwarded-Proto: https', Host, or the Cookie of a log-in",
    ],
    [
      /^404$/,
      "Check that the servers have the log's data and the right --header 'Host: …'. If nginx serves the path, give the whole site as --candidate",
    ],
    [/^4(?!29)/, "A log has no headers and no bodies: check --header 'Host: …'"],
    [
      /^2/,
      'The site may have rejected these requests before they reached the servers: check the --candidate',
    ],
  ];
  const remedy =
    remedies.find(([pattern]) => pattern.test(String(replayed)))?.[1] ??
    'Check the log of the servers, and --timeout';
  return `${path} has status ${logged} in the log, but gets ${replayed === 0 ? 'no response' : replayed} in the replay${candidate === undefined ? '' : ` under ${candidate}`} (${differing} of ${checked} requests). ${remedy}. Or leave it out with ${skip}.`;
}

/** Names the server that the winner relieves most, if it relieves a server. */
function explain(best: StrategyRow, usual: StrategyRow): string[] {
  const [relieved] = usual.servers
    .map((server, index) => ({ ...server, newShare: best.servers[index]?.share ?? 0 }))
    .sort((one, other) => other.share - other.newShare - (one.share - one.newShare));
  if (best.strategy === 'hash-uri')
    return ['Each address always goes to the same server, whose cache has it.'];
  if (relieved === undefined || relieved.share - relieved.newShare < 0.05) return [];
  const { name, share, newShare, meanMs, errors } = relieved;
  const failing = errors > 0 ? `, and fails ${whole(errors)} requests` : '';
  return [
    `${best.strategy} sends ${percent(newShare)} of the requests to ${name}. Under ${usual.strategy}, that server gets ${percent(share)} and takes ${ms(meanMs)} ms${failing}.`,
  ];
}

function describeDoubt(doubt: Doubt, { strategies, baseline, tookSeconds }: OwnResult): string {
  const longer = `--duration ${Math.max(3, Math.ceil(tookSeconds / 20))}m`;
  const question = describeOpenQuestion(strategies, baseline) ?? '';
  switch (doubt.code) {
    case 'replay-differs':
      return describeDifference(doubt);
    case 'server-fails':
      return `${doubt.server} gave no correct response through nginx (${doubt.error}). ${adviseOn(doubt.error)}`;
    case 'server-died':
      return `${doubt.server} worked at first, and has stopped responding (${doubt.error}). Check its log, restart it, and compare again.`;
    case 'missed-schedule':
      return `${doubt.text}, because the load tester had too little CPU time. Stop other programs, or choose a lower --rate.`;
    case 'all-fail':
      return `Requests failed under every candidate, mostly with ${doubt.error}. ${adviseOn(doubt.error)}`;
    case 'cold-caches':
      return `The servers have caches, which need about ${doubt.neededSeconds} s under each candidate. Give --warm-up ${doubt.neededSeconds}s and --duration ${Math.ceil(doubt.neededSeconds / 2)}m.`;
    case 'too-few-rounds':
      return `${question} So few rounds cannot tell that from noise. Allow more --rounds, or a longer --duration.`.trim();
    case 'too-few-requests':
      return `${question} The p99 needs a few thousand requests for each candidate. Give a higher --rate, or ${longer}.`;
    case 'noise':
      return `${question} ${longer}, fewer --strategies or a quieter machine would narrow that.`;
  }
}

function adviseOn(error: string): string {
  if (error.includes('too big header'))
    return "Its headers exceed nginx's buffer: give a --candidate file with `proxy_buffer_size 16k; proxy_buffers 8 16k;`.";
  if (error.includes('SSL'))
    return 'Check whether it speaks HTTPS, and the name that --header gives as Host.';
  if (error.includes('nginx says')) return 'Check that it speaks HTTP at this port.';
  if (/timeout|429|50[234]/.test(error))
    return 'Check the server, or choose a lower --rate or a longer --timeout.';
  return 'Check the paths, and whether they need a --header such as Host or Authorization.';
}

/** What a reader must know beside the outcome. */
export function describeNotes(result: OwnResult): string[] {
  const { strategies, winners, baseline, lowered, rate, lateShare, doubts } = result;
  const notes = describeLimits(result);
  const advised = strategies.find(({ strategy }) => strategy === (winners[0] ?? baseline));
  for (const [index, { name }] of (advised?.paths ?? []).entries()) {
    const rows = strategies.flatMap(({ paths }) => paths[index] ?? []).filter(({ requests }) => requests > 0);
    const share = Math.min(...rows.map(({ errors, requests }) => errors / requests));
    if (rows.length > 0 && share > 0.05)
      notes.push(
        `${name} fails under every candidate: at least ${percent(share)} of its requests, mostly with ${rows[0]?.commonestError}.`,
      );
  }
  for (const reason of new Set(strategies.flatMap(({ nginxError }) => nginxError ?? []))) {
    const names = strategies
      .filter(({ nginxError }) => nginxError === reason)
      .map(({ strategy }) => strategy);
    notes.push(`Under ${list.format(names)}, nginx logged: ${reason}.`);
  }
  if (advised?.hasEjected === true)
    notes.push(
      `Under ${advised.strategy}, nginx took a server out after a failure. That lasts for fail_timeout, by default 10 s, but a block ends it earlier. --seconds 15 measures all of it.`,
    );
  if (lowered !== undefined) {
    const cause =
      lowered.cause === 'servers'
        ? 'the servers together did not keep up'
        : 'the load tester had too little CPU time';
    notes.push(`The rate fell from ${whole(lowered.from)} to ${whole(rate)} requests/s, because ${cause}.`);
  }
  if (lateShare > 0.02 && !doubts.some(({ code }) => code === 'missed-schedule'))
    notes.push(
      `This machine was busy: ${percent(lateShare)} of the requests were sent over 10 ms late. The intervals include that noise.`,
    );
  return notes;
}

/** The assumptions of the advice. */
function describeLimits({
  servers,
  strategies,
  winners,
  baseline,
  needsNginx,
  nginxVersion,
  coveredShare = 1,
}: OwnResult): string[] {
  const rough = servers
    .filter(({ isRepeatable, error }) => !isRepeatable && error === undefined)
    .map(({ name }) => name);
  const sticks = (name: string | undefined): boolean =>
    /^\s*(?:ip_hash|sticky|hash (?!\$request_uri))/m.test(
      strategies.find(({ strategy }) => strategy === name)?.nginxConfig ?? '',
    );
  return [
    winners.length > 0 &&
      sticks(baseline) &&
      !sticks(winners[0]) &&
      `${baseline} keeps each client at one server, and ${winners[0]} does not. Change it only if the servers share their sessions.`,
    needsNginx === keepaliveByDefault &&
      `This nginx, ${nginxVersion}, keeps its connections to the servers open by default. Before ${keepaliveByDefault}, your configuration opens one for each request, so measure with the version that you run.`,
    rough.length > 0 &&
      `This run cannot tell the capacity of ${list.format(rough)} within 15 %. A quieter machine or a longer --duration may help, and --weights replaces the measured weights.`,
    coveredShare < 1 &&
      `The blocks have replayed ${percent(coveredShare)} of the log's time. A higher --speed or more --rounds cover more.`,
  ].filter((note) => note !== false);
}
