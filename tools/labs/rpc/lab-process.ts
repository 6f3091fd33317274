import { join } from 'node:path';
import { ForkedProcess } from '#hosts/forked-process.js';
import type { LabHost } from '#hosts/lab-host.js';

/**
 * Starts a process that ends with the lab.
 * @param program a file of this folder @param plan its argument, as JSON
 */
export function startProcess(host: Pick<LabHost, 'defer'>, program: string, plan: object): ForkedProcess {
  const file = join(import.meta.dirname, program);
  const started = new ForkedProcess('A process of the lab', file, [JSON.stringify(plan)]);
  host.defer(() => started.kill());
  return started;
}
