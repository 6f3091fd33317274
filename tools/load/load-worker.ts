// Process that sends a part of the load. It receives one plan, reports at intervals, and ends with its
// remaining results: at the end of the plan, or at once after a second message.
import type { WorkerPlan } from './load-plan.js';
import { LoadRun } from './load-run.js';
import { RequestLog } from './request-log.js';
import type { WorkerMessage } from './worker-message.js';

/** The chart of the BASE lab has one column for each report. */
const reportIntervalMs = 250;

function send(message: WorkerMessage): Promise<void> {
  return new Promise((resolve) => process.send?.(message, () => resolve()));
}

process.once('message', (plan: WorkerPlan) => {
  const log = plan.keepLog === true ? new RequestLog() : undefined;
  const run = new LoadRun(plan, log);
  const cpuAtStart = process.cpuUsage();
  const report = (): void => {
    void send({ kind: 'seconds', seconds: run.recorder.takeReports() });
    if (log !== undefined) void send({ kind: 'requests', requests: log.takeRequests() });
  };
  const reporter = setInterval(report, reportIntervalMs);
  // After an early end, the requests that are still in flight count neither as answered nor as failed.
  const end = async (): Promise<void> => {
    clearInterval(reporter);
    report();
    const { user, system } = process.cpuUsage(cpuAtStart);
    await send({ kind: 'end', clients: run.recorder.clients, log: log?.answers ?? [], cpuUs: user + system });
    process.exit(0);
  };
  void run.finish().then(end);
  if (plan.mayFinishEarly === true) process.on('SIGINT', () => undefined);
  process.once('message', () => void end());
});
process.send?.('ready');
// The parent process has ended.
process.once('disconnect', () => process.exit(1));
