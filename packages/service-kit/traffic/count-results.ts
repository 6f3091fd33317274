import type { FastifyInstance } from 'fastify';
import {
  activities,
  patternOf,
  problemCodeHeader,
  requestsOf,
} from '#contract/console/availability-results.js';
import { RecentResults } from './recent-results.js';
import type { Traffic } from './traffic.js';

const patterns = activities.map((activity) => ({
  activity,
  method: requestsOf[activity].method,
  pattern: new RegExp(patternOf(activity)),
}));
/** A problem has its code before any member with a customer's data. */
const codeInProblem = /"code":"([\w-]{1,64})"/;

/** Adds the latest results of orders, pages and log-ins to each pulse, and tells nginx the code of each problem. */
export function countResults(fastify: FastifyInstance, traffic: Traffic): void {
  const results = new RecentResults();
  fastify.addHook('onSend', (_request, reply, body, next) => {
    const code =
      reply.statusCode >= 400 && typeof body === 'string' ? codeInProblem.exec(body)?.[1] : undefined;
    if (code !== undefined) void reply.header(problemCodeHeader, code);
    next();
  });
  // An `onResponse` hook would cost each request two more listeners.
  traffic.countResult = ({ method, url }, reply, tookMs) => {
    const activity = patterns.find(
      (one) => one.method === method && one.pattern.test(`${method} ${url}`),
    )?.activity;
    if (activity === undefined) return;
    const { statusCode: status } = reply;
    const code = status < 400 ? undefined : reply.getHeader(problemCodeHeader)?.toString();
    results.add(activity, { status, code, tookMs }, performance.now());
  };
  traffic.onPulse((pulse) => {
    pulse.results = results.read(performance.now());
  });
}
