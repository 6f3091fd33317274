import type { Usage } from './server-messages.js';

/** Responds to the lab that has started this process, and ends the process with the lab. */
export function answerLab(answers: Readonly<Record<string, () => object>> = {}): void {
  const all: typeof answers = { usage: readUsage, ...answers };
  process.on('message', (question: string) => process.send?.(all[question]?.() ?? {}));
  // `process.exit()` would wait forever for threads that block in a system call.
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
}

function readUsage(): Usage {
  const { userCPUTime, systemCPUTime, voluntaryContextSwitches, involuntaryContextSwitches } =
    process.resourceUsage();
  return {
    cpuMs: (userCPUTime + systemCPUTime) / 1_000,
    contextSwitches: voluntaryContextSwitches + involuntaryContextSwitches,
    memoryMb: process.memoryUsage.rss() / 1e6,
  };
}
