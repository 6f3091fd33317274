import type { ControlClient } from '#client/control-client.js';
import type { FailingBranch } from '#contract/control/failing-branches.js';
import { failingServices } from '#protocols/trace/failing-services.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

export const fixHandlerAdvice =
  'Fix the handler, and restart its service. A failed step has written nothing, and open transactions continue by themselves.';

/** Describes the errors of handlers, and what to do about them. Returns no lines if there are no errors. */
export function describeFailingBranches(branches: readonly FailingBranch[]): string[] {
  const lines = branches.flatMap(({ service, action, phase, error, attempts, gid, ageMs }) => [
    `✗ ${service}: ${action} has failed ${attempts === 1 ? 'once' : `${attempts} times`} in ${phase}, ` +
      `last ${Math.round(ageMs / 1_000)} s ago${gid === undefined ? '' : ` for ${gid}`}:`,
    error.replaceAll(/^/gm, '    '),
  ]);
  return lines.length === 0 ? [] : [...lines, fixHandlerAdvice];
}

export interface TransactionErrors {
  readonly branches: readonly FailingBranch[];
  /** Empty if no handler fails in the transaction. */
  readonly lines: readonly string[];
}

/** Reads and describes the errors of the handlers that the events of a transaction show as failing. */
export async function readErrorsOf(
  control: Pick<ControlClient, 'failingBranches'>,
  transaction: { readonly gid: string; readonly events: readonly ProtocolEvent[] } | undefined,
): Promise<TransactionErrors> {
  const services = failingServices(transaction?.events ?? []);
  const found = services.length === 0 ? [] : await control.failingBranches(transaction?.gid).catch(() => []);
  const branches = found.filter(({ service }) => services.includes(service));
  // An instance forgets its errors when it ends.
  const forgotten = services
    .filter((service) => !branches.some((branch) => branch.service === service))
    .map((service) => `✗ ${service}: its handler has failed. The log of that service has the error.`);
  return { branches, lines: [...forgotten, ...describeFailingBranches(branches)] };
}
