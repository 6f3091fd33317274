// A visitor in a process without other work. It receives a plan, reports that it is ready, and sends its summary.
import '#bootstrap/work-arounds.mjs';
import { openLoop } from './loads.js';
import type { ObserverPlan } from './observer.js';
import type { Summary } from './tally.js';
import { Visitors } from './visitors.js';

const maxConnections = 200;

async function observe({ url, deadlineMs, pagesPerOrder, perSecond, seconds }: ObserverPlan): Promise<void> {
  const visitors = new Visitors(url, { customers: 1, maxConnections, deadlineMs, pagesPerOrder });
  await visitors.open();
  const begun = new Promise<void>((resolve) => process.once('message', () => resolve()));
  await tell('ready');
  await begun;
  await tell(await openLoop(visitors, perSecond, { seconds }));
}

function tell(message: 'ready' | Summary): Promise<void> {
  return new Promise((resolve) => process.send?.(message, () => resolve()));
}

// The process of the lab has ended.
process.once('disconnect', () => process.exit(1));
process.once('message', (plan: ObserverPlan) => {
  observe(plan).then(
    () => process.exit(0),
    (error: unknown) => {
      process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
      process.exit(1);
    },
  );
});
