import type { Verdict } from '#client/control-client.js';
import type { CustomerSession } from '#client/customer-session.js';
import { listProducts, type Product } from '#client/products.js';
import { waitFor } from '#client/wait-for.js';
import type { CommandCheck, CommandReport, Difference, LeftOut } from '#contract/console/experiment.js';
import { isBuiltIn } from '#contract/service-names.js';
import type { LabHost } from '#shop-access/lab-host.js';
import type { LoadClock } from '#shop-access/load/beside-load.js';
import type { ContinuousLoad } from '#shop-access/load/continuous-load.js';
import type { LoadResult } from '#load/load-result.js';
import { readViolations } from '../damage.js';
import type { SetUpOptions } from '../set-up.js';
import { auditLoad } from './books.js';
import { isCandidate, nameOf, type Attempt } from './evidence.js';
import { FreshReads } from './fresh-reads.js';
import { toCheck, type Finding, judgeProbation, type Ruling } from './probation.js';
import { routeChecks } from './route-steps.js';
import { observeVersions, sampleShapes } from './sample-shapes.js';
import type { Shapes } from './shapes.js';
import { Shelf } from './shelf.js';
import { TestShoppers } from './test-shoppers.js';
import { VersionWork } from './version-work.js';
import type { Testimony } from './visit.js';
import { say } from '../../result-phrases.js';

/** How long the invariant check before the load waits for other customers' running transactions to finish. */
const settleBeforeMs = 5_000;
const pollMs = { duringCommand: 3_000, afterCommand: 1_000 } as const;
const progressIntervalMs = 15_000;
/** A canary gets only a share of the orders, so more shoppers shorten the wait. */
const shopperPairs = { usual: 1, withCandidate: 3 } as const;
/** A request of the load that takes this long is close to the deadline of an order. */
const strainedLatencyMs = 1_500;
const maxListedDifferences = 20;
/** The first 200 products include the sold-out product of the standard catalogue. */
const cataloguePages = 2;
const firstReading = { timeoutMs: 10_000, intervalMs: 500 } as const;
/** After trouble with Redis, the cache may rightly serve old values for this time. */
const maxOutdatedMs = 20_000;

const unreadBooks: LeftOut = { subject: "the records of the load's customers", reason: 'no-answer' };

type Findings = Pick<
  CommandReport,
  'checks' | 'differences' | 'leftOut' | 'versions' | 'newVersions' | 'shapeChanges'
> & {
  readonly damagedOrderIds: Set<string>;
};

interface ProbationOptions {
  readonly load: ContinuousLoad;
  readonly clock: LoadClock;
  readonly command: Pick<CommandReport, 'fromMs' | 'toMs'>;
  readonly protocol: string | undefined;
  readonly report: SetUpOptions['report'];
}

/** Collects the evidence on a user's command: before the load, during the command, after it, and after the load. */
export class CommandAudit {
  /** The story of the first wrong answer to a test shopper. */
  testimony: Testimony | undefined;
  private checks: readonly CommandCheck[] = [];
  private differences: readonly Difference[] = [];
  private leftOut: readonly LeftOut[] = [];

  private constructor(
    /** The invariants before the load. Undefined if the shop did not respond. */
    readonly before: Verdict | undefined,
    private readonly catalogue: readonly Product[],
    private readonly versions: VersionWork,
    private readonly shapes: Shapes,
    private readonly hasFirstReading: boolean,
  ) {}

  static async begin(host: LabHost, protocol?: string): Promise<CommandAudit> {
    const { control, shop } = host;
    const catalogue = await listProducts(shop, cataloguePages);
    // The sample comes first, so that its orders count neither as work nor as damage of the command.
    const shapes = await sampleShapes(host, catalogue, protocol);
    const versions = new VersionWork();
    const [before, isRead = false] = await Promise.all([
      readViolations(control, settleBeforeMs),
      waitFor(() => versions.read(control), firstReading),
    ]);
    // If the former versions are unknown, any version may be new. So all versions are put on probation.
    if (!isRead) versions.add([], -Infinity);
    return new CommandAudit(before, catalogue, versions, shapes, isRead);
  }

  /** Reads the counters until `ended` resolves, because an instance that the command replaces takes them along. */
  async follow({ control }: LabHost, clock: LoadClock, ended: Promise<unknown>): Promise<void> {
    const goesOn = ended.then(() => false);
    while (await Promise.race([goesOn, clock.until(clock.nowMs + pollMs.duringCommand)]))
      await this.versions.read(control, clock);
  }

  /** Lets the load continue, with test shoppers beside it, until the shop has passed or failed, or the time is over. */
  async runProbation(
    host: LabHost,
    customers: readonly CustomerSession[],
    { load, clock, command, protocol, report }: ProbationOptions,
  ): Promise<void> {
    const shoppers = new TestShoppers(protocol, customers[0]?.customer);
    host.defer(() => void shoppers.stop().catch(() => undefined));
    const shelf = new Shelf(this.catalogue);
    const freshReads = new FreshReads(() => clock.nowMs - this.versions.redisTroubleAtMs < maxOutdatedMs);
    const attempts: Attempt[] = [];
    const rule = async (): Promise<Ruling> => {
      const isListed = await this.versions.read(host.control, clock);
      return judgeProbation({
        nowMs: clock.nowMs,
        command,
        load: load.measured,
        checks: routeChecks,
        attempts: [...attempts, ...this.versions.incidents],
        differences: shoppers.differences,
        purchases: shoppers.purchases,
        versions: isListed ? this.versions.running : undefined,
        knownVersions: this.versions.known,
      });
    };
    let ruling: Ruling;
    let catalogue: readonly Product[] | undefined;
    let toldAtMs = command.toMs;
    do {
      ruling = await rule();
      if (ruling.isFinal) {
        // A request that hangs has not failed yet.
        await Promise.all([load.catchUp(), shoppers.catchUp()]);
        ruling = await rule();
      }
      if (ruling.isFinal) break;
      shoppers.lacking = ruling.lacking;
      shoppers.isResting = ruling.isShopSlow;
      // The shoppers wait until the shop sells, so that they do not prolong an outage.
      if (hasSoldSince(load.measured, command.toMs)) {
        const { running } = this.versions;
        const hasCandidate = running.some(isCandidate);
        // A command without a release may have changed the products. A release must show them as they were.
        catalogue ??= hasCandidate
          ? this.catalogue
          : await listProducts(host.shop, cataloguePages).catch(() => this.catalogue);
        shoppers.start(hasCandidate ? shopperPairs.withCandidate : shopperPairs.usual, {
          shop: host.shop,
          shelf,
          freshReads,
          catalogue,
          hasAddedService: running.some(({ service }) => !isBuiltIn(service)),
          nowMs: () => clock.nowMs,
          isStrained: () => isStrained(load),
          ...observeVersions(this.versions, this.shapes, attempts),
        });
      }
      if (clock.nowMs - toldAtMs < progressIntervalMs) continue;
      toldAtMs = clock.nowMs;
      const open = ruling.checks.find(({ verdict }) => verdict !== 'holds');
      report('load', say.noVerdict({ en: open?.observed ?? '', zh: open?.zh?.observed ?? '' }));
    } while (await clock.until(clock.nowMs + pollMs.afterCommand));
    await shoppers.stop();
    this.checks = ruling.checks;
    this.differences = shoppers.differences;
    this.testimony = shoppers.testimony;
    this.leftOut = [...ruling.leftOut, ...listUnchecked(shoppers, shelf, freshReads)];
  }

  /**
   * Compares the customers' books with the settled shop.
   *
   * @param violatorIds the orders that newly violate an invariant
   * @returns the parts of the command's report, and all damaged orders
   */
  async conclude(
    host: LabHost,
    load: LoadResult,
    customers: readonly CustomerSession[],
    violatorIds: Iterable<string> = [],
  ): Promise<Findings> {
    const { control } = host;
    const hasRefusals = load.requests.some(({ code }) => code === 'out-of-stock');
    const catalogue = hasRefusals ? await listProducts(host.shop, cataloguePages).catch(() => undefined) : [];
    // The books of the load rest on the list of orders. A wrong list would make right orders look damaged.
    const isListWrong = this.differences.some(({ route }) => route === 'GET /api/orders');
    const ofLoad =
      isListWrong || catalogue === undefined
        ? undefined
        : await auditLoad(load, customers, [this.catalogue, catalogue]);
    const differences = [...this.differences, ...(ofLoad ?? [])];
    const books = judgeBooks(differences, ofLoad !== undefined);
    const damagedOrderIds = new Set([...violatorIds, ...differences.flatMap(({ orderId }) => orderId ?? [])]);
    await this.versions.read(control);
    const { known, running } = this.versions;
    // An instance that has never responded has no known version, and a canary may have been removed by the command.
    const newVersions = known.filter((one) =>
      running.includes(one) ? isCandidate(one) : one.isNew && one.work !== undefined,
    );
    const unread = [
      ...(this.hasFirstReading ? [] : ['which versions are new (so all count as new)']),
      ...(this.shapes.hasOldAnswers || newVersions.length === 0 ? [] : ['the shape of the answers']),
    ].map((subject): LeftOut => ({ subject, reason: 'unread-before' }));
    return {
      damagedOrderIds,
      checks: [toCheck('books', books), ...this.checks],
      leftOut: [...this.leftOut, ...unread, ...(ofLoad ? [] : [unreadBooks])],
      newVersions: newVersions.map(nameOf),
      shapeChanges: this.shapes.listChanges(),
      differences: differences.slice(0, maxListedDifferences),
      versions: await this.versions.report(control, [...damagedOrderIds]),
    };
  }
}

/** True if the shop has confirmed an order of the load, or has served any request of a load without orders. */
function hasSoldSince({ plan, requests }: ContinuousLoad['measured'], sinceMs: number): boolean {
  const hasOrders = plan.kinds.some(({ name }) => name === 'order');
  return requests.some(
    ({ outcome, status, dueMs }) => dueMs > sinceMs && (hasOrders ? status === 201 : outcome === 'success'),
  );
}

const isStrained = (load: ContinuousLoad): boolean =>
  load.recentRequests(strainedLatencyMs).some(({ dueMs, doneMs }) => doneMs - dueMs > strainedLatencyMs);

function listUnchecked(
  { documentedRoutes }: TestShoppers,
  { changingSkus }: Shelf,
  { hasSkippedCache }: FreshReads,
): LeftOut[] {
  const routes = [...documentedRoutes].filter((route) => routeChecks.every((check) => check.route !== route));
  const prices = changingSkus === 'all' ? ['all prices'] : changingSkus.map((sku) => `the price of ${sku}`);
  return [
    ...routes.map((subject): LeftOut => ({ subject, reason: 'no-step' })),
    ...prices.map((subject): LeftOut => ({ subject, reason: 'price-changing' })),
    ...(hasSkippedCache ? [{ subject: 'the age of cached products', reason: 'cache-trouble' } as const] : []),
  ];
}

function judgeBooks({ length }: readonly Difference[], isComplete: boolean): Finding {
  if (length > 0) return { verdict: 'fails', observed: say.differences(length) };
  return isComplete
    ? { verdict: 'holds', observed: say.noDifference }
    : { verdict: 'undecided', observed: say.unshown };
}
