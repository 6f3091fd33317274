/** The results of orders, pages and log-ins at nginx, which also has the requests that no instance has answered. */
import { readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import {
  activities,
  patternOf,
  problemCodeHeader,
  type Results,
} from '#contract/console/availability-results.js';
import { RecentResults } from '#service-kit/traffic/recent-results.js';
import type { Revised } from './closing.js';

const resultsFile = 'results.log';
const drainIntervalMs = 1_000;

/** For the http block. Only a launcher empties the log, so no other nginx writes it. */
export function resultFormatLines({ revision }: Revised): string[] {
  if (revision === undefined) return [];
  const code = `$upstream_http_${problemCodeHeader.toLowerCase().replaceAll('-', '_')}`;
  return [
    '# An error page changes $request_method and $uri, but not $request.',
    'map $request $activity {',
    ...activities.map((activity) => `  "~${patternOf(activity)}" ${activity};`),
    '}',
    `log_format results '$msec $activity $status $request_time ${code}';`,
    '',
  ];
}

/** For the server block. */
export function resultLogLines({ revision }: Revised): string[] {
  if (revision === undefined) return [];
  return [`access_log ${resultsFile} results buffer=64k flush=200ms if=$activity;`, ''];
}

/** Counts the lines of the log, and empties it each second. */
export class ResultsLog {
  private readonly path: string;
  private readonly timer = setInterval(() => this.drain(), drainIntervalMs).unref();
  private readonly results = new RecentResults();

  /** @param prefix nginx's prefix */
  constructor(prefix: string) {
    this.path = join(prefix, resultsFile);
  }

  /** Undefined if the log cannot be read. */
  read(): Results | undefined {
    return this.drain() ? this.results.read(Date.now()) : undefined;
  }

  close(): void {
    clearInterval(this.timer);
  }

  private drain(): boolean {
    let text: string;
    try {
      text = readFileSync(this.path, 'latin1');
      // Lines that nginx appends between these two calls are lost, which hardly changes a share.
      if (text !== '') truncateSync(this.path);
    } catch {
      return false;
    }
    for (const line of text.split('\n')) {
      const [endSeconds, name, status, tookSeconds, logged] = line.split(' ');
      const activity = activities.find((one) => one === name);
      if (activity === undefined || logged === undefined) continue;
      // An instance names each of its problems, so a 503 without a code comes from a limit of nginx.
      const code = logged === '-' && status === '503' ? 'overloaded' : logged;
      const request = { status: Number(status), code, tookMs: 1_000 * Number(tookSeconds) };
      this.results.add(activity, request, 1_000 * Number(endSeconds));
    }
    return true;
  }
}
