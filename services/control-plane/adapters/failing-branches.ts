import type { FailingBranch } from '#contract/control/failing-branches.js';
import { ParticipantService, type BranchError } from '#generated/tristate/participant/v1/participant.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';

const askWithinMs = 1_000;
/** An error whose text contains a value can differ for each order. */
const maxGroupsPerService = 5;

/**
 * Asks every instance of the participants for the errors of its handlers, and groups equal errors. An instance that does
 * not respond is left out.
 *
 * @param gid selects one transaction. Without it, a single error does not count, because its retry may have succeeded at
 * another instance.
 */
export async function readFailingBranches(
  clients: ServiceClients,
  services: readonly string[],
  gid?: string,
): Promise<FailingBranch[]> {
  const read = async (address: string): Promise<BranchError[]> => {
    const result = await clients.ask(
      { address },
      ParticipantService.listErrors,
      { gid },
      Date.now() + askWithinMs,
    );
    return result.outcome === 'success' ? result.reply.errors : [];
  };
  const found = await Promise.all(
    services.map(async (service) => {
      const errors = (await Promise.all(clients.callees.addresses(service).map(read))).flat();
      return gid === undefined && countAttempts(errors) < 2 ? [] : groupErrors(service, errors);
    }),
  );
  return found.flat();
}

/** The group with the latest error comes first. */
function groupErrors(service: string, errors: readonly BranchError[]): FailingBranch[] {
  const latestFirst = errors.toSorted((left, right) => left.ageMs - right.ageMs);
  const groups = Map.groupBy(latestFirst, ({ action, phase, error }) => `${action} ${phase} ${error}`);
  return [...groups.values()].slice(0, maxGroupsPerService).flatMap((group) =>
    group.slice(0, 1).map(({ gid, ...latest }) => ({
      service,
      ...latest,
      attempts: countAttempts(group),
      ...(gid !== '' && { gid }),
    })),
  );
}

function countAttempts(errors: readonly BranchError[]): number {
  return errors.reduce((sum, { attempts }) => sum + attempts, 0);
}
