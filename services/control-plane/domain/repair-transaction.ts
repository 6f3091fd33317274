import { setTimeout as sleep } from 'node:timers/promises';
import { Problem } from '#contract/errors/problem.js';
import type { ReadLogReply } from '#generated/tristate/coordinator/v1/coordinator.js';
import { Protocol, type Intent } from '#generated/tristate/transaction/v1/transaction.js';
import type { Books } from './check-invariants.js';
import { readEvidence, sourcesOf, type Evidence } from './repair-evidence.js';

export interface Repaired {
  readonly result: 'committed' | 'undone' | 'nothing-to-repair';
  /** The changes of the books, and any unexplained totals in a service that needed no change. */
  readonly detail: string;
}

/** Both methods throw a `Problem` if no coordinator responds. */
export interface RepairingCoordinator {
  readForRepair(gid: string): Promise<ReadLogReply>;
  repair(gid: string, intent: Intent): Promise<Repaired['result']>;
}

/** The changes that would give all branches one outcome. Each text begins with its service. */
interface Rehearsal {
  readonly differences: string[];
  readonly doubts: string[];
  readonly refusals: string[];
}

const pauseForEndMs = 500;
const maxPausesForEnd = 6;
const nothingToRepair: Repaired = { result: 'nothing-to-repair', detail: '' };

/**
 * The repair of one transaction. It rehearses all branches before the first change, lets the coordinator make the
 * changes, and reads the books again. It keeps no state, so it can be repeated at any point.
 */
export class RepairTransaction {
  constructor(
    private readonly books: Books,
    private readonly coordinator: RepairingCoordinator,
    private readonly gid: string,
  ) {}

  /** @throws Problem `repair-refused` before any change, `repair-incomplete` after it, or a passing failure */
  async run(isDryRun: boolean): Promise<Repaired> {
    const { intent, differs, logged, doubt } = await this.readEnded();
    if (intent === undefined && logged.size === 0) throw new Problem('unknown-transaction');
    const isDiverged = (logged.has('diverged') || logged.has('undoing')) && !logged.has('repaired');
    if (intent === undefined || (intent.status === '' && !differs && !isDiverged)) return nothingToRepair;
    if (doubt !== undefined) throw refusal([doubt]);
    if (intent.protocol === Protocol.NONE) {
      if (!differs) return nothingToRepair;
      throw refusal(['The protocol none promises no common outcome. Decide whether to settle it by hand']);
    }
    const isLost = intent.status === '' && differs;
    const isUndoing = isDiverged && logged.has('undoing');
    const isPromised = intent.status === 'CONFIRMED' || (isDiverged && !isLost && !logged.has('abort'));
    const forward = isPromised && !isUndoing ? await this.rehearse(intent, true) : undefined;
    // After an abort the customer may have been told of a rejection, and so must not be charged now.
    const goesForward = forward !== undefined && !(logged.has('abort') && forward.differences.length > 0);
    const commits = goesForward && forward.refusals.length === 0;
    const { differences, doubts } = commits ? forward : await this.rehearse(intent, false);
    const allDoubts = [...(forward?.doubts ?? []), ...doubts];
    if (allDoubts.length > 0) throw refusal(allDoubts);
    if (differences.length === 0 && !isDiverged) {
      // A simultaneous repair may have removed the difference.
      if (!differs || !(await this.readEnded()).differs) return nothingToRepair;
      throw refusal(['The services disagree, but no branch shows why. Decide whether to settle it by hand']);
    }
    const planned: Repaired = {
      result: commits ? 'committed' : 'undone',
      detail: [...(forward?.refusals ?? []), ...differences].join('; '),
    };
    // The coordinator turns back by itself after a refusal. Money or stock may have arrived since the rehearsal.
    return isDryRun
      ? planned
      : this.execute({ ...intent, status: goesForward ? 'CONFIRMED' : 'REJECTED' }, planned);
  }

  private async execute(intent: Intent, planned: Repaired): Promise<Repaired> {
    const result = await this.coordinator.repair(this.gid, intent);
    if (result === 'nothing-to-repair') throw stillOpen();
    const { differences, doubts } = await this.rehearse(intent, result === 'committed');
    const changes = result === planned.result && planned.detail !== '' ? [planned.detail] : [];
    if (differences.length === 0 && !(await this.readEnded()).differs)
      return { result, detail: [...changes, ...doubts].join('; ') };
    throw new Problem(
      'repair-incomplete',
      ['The books still differ after the repair', ...differences].join('; '),
    );
  }

  private async readEnded(): Promise<Evidence> {
    for (let pause = 0; pause < maxPausesForEnd; pause += 1) {
      const evidence = await readEvidence(
        this.books,
        this.gid,
        await this.coordinator.readForRepair(this.gid),
      );
      const { intent, logged } = evidence;
      const isOpen = intent?.status === 'PENDING' || (logged.has('begin') && !logged.has('end'));
      if (!isOpen || intent?.protocol === Protocol.NONE) return evidence;
      await sleep(pauseForEndMs);
    }
    throw stillOpen();
  }

  private async rehearse({ branches }: Intent, isWanted: boolean): Promise<Rehearsal> {
    const services = [...new Set(branches.map(({ participant }) => participant))];
    const replies = await Promise.all(
      services.map(async (service) => {
        const reply = await sourcesOf(this.books)
          .get(service)
          ?.rehearseRepair?.({ gid: this.gid, branches, isWanted });
        if (reply !== undefined) return { ...reply, service };
        throw refusal([`${service} has a branch, but is no participant now. Decide whether to add it again`]);
      }),
    );
    // Unexplained totals in a service that needs no change do not stop the repair of another service.
    const changing = replies.filter(({ differences }) => differences.length > 0);
    const collect = (field: keyof Rehearsal): string[] =>
      (changing.length > 0 ? changing : replies).flatMap((reply) =>
        reply[field].map((text) => `${reply.service}: ${text}`),
      );
    return { differences: collect('differences'), doubts: collect('doubts'), refusals: collect('refusals') };
  }
}

function refusal(doubts: readonly string[]): Problem {
  return new Problem('repair-refused', `${[...new Set(doubts)].join('. ')}.`);
}

function stillOpen(): Problem {
  return new Problem('upstream-unavailable', 'The transaction has not ended yet: retry');
}
