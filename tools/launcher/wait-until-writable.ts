import { answersOk } from './readiness.js';
import { retrySetUp } from './retry-set-up.js';

/**
 * Resolves when all services at once can write to each of their clusters. Each service has waited for that at its own
 * start. But the later steps of a start keep the machine busy, and a service may lose sight of the primary's lease.
 *
 * @throws Failure with the names of the services that cannot write
 */
export function waitUntilWritable(
  services: readonly { readonly name: string; readonly httpPort: number }[],
  timeoutMs?: number,
): Promise<void> {
  return retrySetUp(async () => {
    const answers = await Promise.all(
      services.map(({ httpPort }) => answersOk(httpPort, '/readyz?for=writes')),
    );
    const names = services.filter((_, index) => answers[index] !== true).map(({ name }) => name);
    if (names.length > 0)
      throw new Error(`These services cannot write to their databases: ${names.join(', ')}.`);
  }, timeoutMs);
}
