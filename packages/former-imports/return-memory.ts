import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** By then the code cache is saved, and the other processes of the shop no longer need the cores for their start. */
const delayMs = 3_000;

/** With these flags, a collection also drops the bytecode of all functions, and returns half-empty pages. */
const flags = ['expose-gc', 'stress-flush-code', 'compact-on-every-full-gc'];

/**
 * Collects what only the start has needed: about 7 MiB, which an idle process would keep. V8 compiles a function again
 * when it is next called.
 */
export function returnMemorySoon(): void {
  setTimeout(() => {
    for (const flag of flags) setFlagsFromString(`--${flag}`);
    const collect = runInNewContext('gc') as () => void;
    collect();
    // The first collection has emptied the pages, and the second one merges them.
    collect();
    for (const flag of flags) setFlagsFromString(`--no-${flag}`);
  }, delayMs).unref();
}
