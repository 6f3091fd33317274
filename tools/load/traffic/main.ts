// Background visitors of a shop in containers. Takes the address of the shop, and the number of requests per second.
import { setTimeout as delay } from 'node:timers/promises';
import { describeError, FrontDoorClient } from '#client/front-door-client.js';
import { parseHttpUrl } from '#input/http-url.js';
import { BackgroundVisitors } from './background-visitors.js';

/** As in the schema of the chart. */
const maxRate = 100;
const roundMs = 60_000;
const pauseAfterFailureMs = 5_000;

function log(level: 'info' | 'warn', msg: string, fields: object = {}): void {
  process.stdout.write(
    `${JSON.stringify({ time: new Date(), level, service: 'traffic', msg, ...fields })}\n`,
  );
}

const [url = '', typedRate = ''] = process.argv.slice(2);
const rate = Number(typedRate);
if (parseHttpUrl(url)?.protocol !== 'http:' || !Number.isInteger(rate) || rate < 1 || rate > maxRate) {
  process.stderr.write(
    `Background visitors need an http:// address and 1 to ${maxRate} requests per second, not "${url}" and "${typedRate}".\n`,
  );
  process.exit(2);
}
// The first process of a container has no default action for signals.
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => process.exit(0));

const visitors = new BackgroundVisitors(new FrontDoorClient(url), rate);
for (;;) {
  try {
    const { total, orders } = await visitors.visit(roundMs);
    log('info', 'a round of visits has ended', { requests: total.due, errors: total.errors, orders });
  } catch (error) {
    log('warn', `a round of visits has failed: ${describeError(error)}`);
    await delay(pauseAfterFailureMs);
  }
}
