import { once } from 'node:events';
import { createServer } from 'node:net';

const minPort = 20_000;
/** Each of the three lanes of a run gets a third. Stage 10 with network faults needs almost 400. */
const portsOfRun = 1_500;
const maxRuns = 8;

/**
 * Reserves a range of ports for this run, and passes it to the launcher. The first port of the range stays
 * open until this process ends, as a sign for other runs.
 */
export async function takeOwnPorts(): Promise<void> {
  for (let run = 0; run < maxRuns; run += 1) {
    const first = minPort + run * portsOfRun;
    const sign = createServer();
    const isOpen = await Promise.race([
      once(sign.listen({ host: '127.0.0.1', port: first, exclusive: true }), 'listening').then(() => true),
      once(sign, 'error').then(() => false),
    ]).catch(() => false);
    if (!isOpen) continue;
    sign.unref();
    process.env['TRISTATE_PORTS'] = `${first + 1}-${first + portsOfRun - 1}`;
    return;
  }
  throw new Error(`${maxRuns} test runs use all ports from ${minPort} on`);
}
