import type { Verdict } from '#client/control-client.js';
import type { CustomerSession } from '#client/customer-session.js';
import type { Product } from '#client/products.js';
import type { CommandCheck, CommandReport, Difference } from '#contract/console/experiment.js';
import { isBuiltIn } from '#contract/service-names.js';
import type { LabHost } from '#hosts/lab-host.js';
import type { LoadClock } from '#hosts/load/beside-load.js';
import type { ContinuousLoad } from '#hosts/load/continuous-load.js';
import type { LoadResult } from '#load/load-result.js';
import { readViolations } from '../damage.js';
import { auditLoad } from './books.js';
import { isCandidate, minCalmMs, Probation, type Ruling } from './probation.js';
import { Shelf } from './shelf.js';
import { readCatalogue, TestShoppers } from './test-shoppers.js';
import { VersionWork } from './version-work.js';

export const booksCheckText = "the customers' books agree with the shop";
/** How long the invariant check before the load waits for other customers' running transactions to finish. */
const settleBeforeMs = 5_000;
const pollMs = { duringCommand: 3_000, afterCommand: 1_000 } as const;
const progressIntervalMs = 15_000;
/** A canary gets only a share of the orders, so more shoppers shorten the wait. */
const shopperPairs = { usual: 1, withCandidate: 3 } as const;
/** A request of the load that takes this long is close to the deadline of an order. */
const strainedLatencyMs = 1_500;
const maxListedDifferences = 20;

interface ProbationOptions {
  readonly load: ContinuousLoad;
  readonly clock: LoadClock;
  readonly command: Pick<CommandReport, 'fromMs' | 'toMs'>;
  readonly protocol: string | undefined;
  readonly tell: (progress: string) => void;
}

/** Collects the evidence on a user's command: before the load, during the command, after it, and after the load. */
export class CommandAudit {
  private checks: readonly CommandCheck[] = [];
  private differences: readonly Difference[] = [];

  private constructor(
    /** The invariants before the load. Undefined if the shop did not respond. */
    readonly before: Verdict | undefined,
    private readonly catalogue: readonly Product[],
    private readonly versions: VersionWork,
  ) {}

  static async begin({ control, shop }: LabHost): Promise<CommandAudit> {
    const versions = new VersionWork();
    const [before, catalogue] = await Promise.all([
      readViolations(control, settleBeforeMs),
      readCatalogue(shop).catch(() => []),
      versions.read(control),
    ]);
    return new CommandAudit(before, catalogue, versions);
  }

  /** Reads the counters until `ended` resolves, because an instance that the command replaces takes them along. */
  async follow({ control }: LabHost, clock: LoadClock, ended: Promise<unknown>): Promise<void> {
    const goesOn = ended.then(() => false);
    while (await Promise.race([goesOn, clock.until(clock.nowMs + pollMs.duringCommand)]))
      await this.versions.read(control);
  }

  /** Lets the load continue, with test shoppers beside it, until the shop has passed or failed, or the time is over. */
  async runProbation(
    host: LabHost,
    { load, clock, command, protocol, tell }: ProbationOptions,
  ): Promise<void> {
    const probation = new Probation(command);
    const isStrained = (): boolean =>
      load.recentRequests(strainedLatencyMs).some(({ dueMs, doneMs }) => doneMs - dueMs > strainedLatencyMs);
    const shoppers = new TestShoppers(protocol, () => clock.nowMs, isStrained);
    host.defer(() => void shoppers.stop());
    const shelf = new Shelf(this.catalogue);
    const rule = async (): Promise<Ruling> => {
      const versions = (await this.versions.read(host.control)) ? this.versions.running : undefined;
      const { incidents, purchases } = shoppers;
      return probation.rule({ nowMs: clock.nowMs, load: load.measured, versions, incidents, purchases });
    };
    let toldAtMs = command.toMs;
    do {
      let ruling = await rule();
      if (ruling.isFinal) {
        // A request that hangs has not failed yet.
        await Promise.all([load.catchUp(), shoppers.catchUp()]);
        ruling = await rule();
      }
      this.checks = ruling.checks;
      if (ruling.isFinal || (shoppers.differences.length > 0 && clock.nowMs > command.toMs + minCalmMs))
        break;
      // The shoppers wait until the shop sells, so that they do not prolong an outage.
      if (load.measured.requests.some(({ status, dueMs }) => status === 201 && dueMs > command.toMs)) {
        const { running } = this.versions;
        const hasAddedService = running.some(({ service }) => !isBuiltIn(service));
        const pairs = running.some(isCandidate) ? shopperPairs.withCandidate : shopperPairs.usual;
        shoppers.start(pairs, { shop: host.shop, shelf, hasAddedService });
      }
      if (clock.nowMs - toldAtMs < progressIntervalMs) continue;
      toldAtMs = clock.nowMs;
      tell(`no verdict yet: ${this.checks.find(({ verdict }) => verdict !== 'holds')?.observed}`);
    } while (await clock.until(clock.nowMs + pollMs.afterCommand));
    await shoppers.stop();
    this.differences = shoppers.differences;
  }

  /**
   * Compares the customers' books with the settled shop.
   *
   * @param violatorIds the orders that newly violate an invariant
   * @returns the parts of the command's report, and all damaged orders
   */
  async conclude(
    { shop, control }: LabHost,
    load: LoadResult,
    customers: readonly CustomerSession[],
    violatorIds: Iterable<string> = [],
  ): Promise<Pick<CommandReport, 'checks' | 'differences' | 'versions'> & { damagedOrderIds: Set<string> }> {
    const hasRefusals = load.requests.some(({ code }) => code === 'out-of-stock');
    const catalogue = hasRefusals ? await readCatalogue(shop).catch(() => []) : [];
    const ofLoad = await auditLoad(load, customers, [this.catalogue, catalogue]);
    const differences = [...this.differences, ...(ofLoad ?? [])];
    const damagedOrderIds = new Set([...violatorIds, ...differences.flatMap(({ orderId }) => orderId ?? [])]);
    await this.versions.read(control);
    return {
      damagedOrderIds,
      checks: [{ text: booksCheckText, ...judgeBooks(differences, ofLoad !== undefined) }, ...this.checks],
      differences: differences.slice(0, maxListedDifferences),
      versions: await this.versions.report(control, [...damagedOrderIds]),
    };
  }
}

function judgeBooks({ length }: readonly Difference[], isComplete: boolean): Omit<CommandCheck, 'text'> {
  if (length > 0)
    return { verdict: 'fails', observed: `${length} ${length === 1 ? 'difference' : 'differences'}` };
  return isComplete
    ? { verdict: 'holds', observed: 'no difference' }
    : { verdict: 'undecided', observed: 'the shop did not show all orders and balances' };
}
