import type { LabHost } from '#hosts/lab-host.js';
import { LabProcess } from './lab-process.js';
import type {
  CallerReport,
  ClientPlan,
  OverloadLayer,
  Outcomes,
  Replies,
  ReplyLayer,
  ServerPlan,
} from './layers.js';

type Host = Pick<LabHost, 'defer'>;

/** Callers share one connection, and check whether each reply is their own. */
export async function runReplies(
  host: Host,
  layer: ReplyLayer,
  callers: number,
  calls: number,
): Promise<Replies> {
  const server = await startServer(host, { part: 'replies', layer });
  const { ends } = await runClient(host, { part: 'replies', layer, callers, calls, port: server.port });
  server.process.stop();
  const count = (end: string): number => ends.filter((one) => one === end).length;
  return {
    ...{ layer, callers, calls },
    ...{ correct: count('success'), wrong: count('failure'), unanswered: count('timeout') },
  };
}

/** Three times as many callers as the server can serve in time. @param pauseMs stops the server in the middle */
export async function runOverload(
  host: Host,
  layer: OverloadLayer,
  seconds: number,
  pauseMs: number,
): Promise<Outcomes> {
  const server = await startServer(host, { part: 'overload', layer });
  const report = runClient(host, { part: 'overload', layer, seconds, port: server.port });
  if (pauseMs > 0) {
    await new Promise((resolve) => setTimeout(resolve, seconds * 500));
    await server.process.pause(pauseMs);
  }
  const { ends, p50Ms } = await report;
  const effects = new Set(await server.process.report<number[]>());
  server.process.stop();
  const count = (end: string, hasEffect?: boolean): number =>
    ends.filter((one, call) => one === end && (hasEffect ?? effects.has(call)) === effects.has(call)).length;
  return {
    layer,
    success: count('success'),
    notBegun: count('failure'),
    unknown: count('timeout'),
    wasted: count('timeout', true),
    p50Ms,
    falseFailures: count('failure', true),
    falseSuccesses: count('success', false),
  };
}

async function startServer(host: Host, plan: ServerPlan): Promise<{ process: LabProcess; port: number }> {
  const started = LabProcess.start(host, 'layer-server-process.js', plan);
  return { process: started, port: await started.read<number>() };
}

async function runClient(host: Host, plan: ClientPlan): Promise<CallerReport> {
  const client = LabProcess.start(host, 'layer-client-process.js', plan);
  const report = await client.read<CallerReport>();
  client.stop();
  return report;
}
