import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { FirstOrder, Sales } from '#contract/console/live.js';
import type { Answer } from '#client/front-door-client.js';

/** The page has one bar for each. */
const maxSeconds = 90;
const notFound = 404;
const firstBalancedStage = 4;

type Second = Record<Outcome, number>;

const emptySecond = (): Second => ({ success: 0, failure: 0, timeout: 0 });

/**
 * The outcomes that the visitors of this console have seen. The count is kept outside the shop, so it continues through
 * every step of `evolve`, and does not depend on what the shop says about itself.
 */
export class SalesTally {
  private confirmedOrders = 0;
  private failedRequests = 0;
  private failedBehindBalancer = 0;
  /** The latest stage that has responded. A shop that is down has none. */
  private knownStage: number | undefined;
  private lastFailureStage: number | undefined;
  private seconds: Second[] = [];
  private second = emptySecond();
  private sinceFrame = emptySecond();
  private first: { order: FirstOrder; readonly read: () => Promise<Answer> } | undefined;
  private isReading = false;

  constructor(
    private readonly stage: () => number | undefined,
    private readonly publish: (sales: Sales) => void,
  ) {}

  countRequest(outcome: Outcome): void {
    this.second[outcome] += 1;
    this.sinceFrame[outcome] += 1;
    this.knownStage = this.stage() ?? this.knownStage;
    if (outcome === 'success') return;
    this.failedRequests += 1;
    if ((this.knownStage ?? 0) >= firstBalancedStage) this.failedBehindBalancer += 1;
    this.lastFailureStage = this.knownStage;
  }

  /** Returns the outcomes of the simulated visitors since the previous call. */
  takeOutcomes(): Readonly<Second> {
    const outcomes = this.sinceFrame;
    this.sinceFrame = emptySecond();
    return outcomes;
  }

  countSimulatedOrder(): void {
    this.confirmedOrders += 1;
  }

  /** A confirmed order of a person. The first one is read again every second. @param read as its customer */
  countOrder(id: string, read: () => Promise<Answer>): void {
    this.confirmedOrders += 1;
    const stage = this.stage();
    if (stage !== undefined)
      this.first ??= { order: { id, placedAtStage: stage, state: 'confirmed', readAtStage: stage }, read };
    this.send();
  }

  endSecond(): void {
    this.seconds = [...this.seconds, this.second].slice(-maxSeconds);
    this.second = emptySecond();
    this.send();
    void this.readFirstOrder();
  }

  /** For a shop that was replaced, and has not evolved. */
  reset(): void {
    this.confirmedOrders = 0;
    this.failedRequests = 0;
    this.failedBehindBalancer = 0;
    this.knownStage = undefined;
    this.lastFailureStage = undefined;
    this.seconds = [];
    this.first = undefined;
    this.send();
  }

  private async readFirstOrder(): Promise<void> {
    const { first } = this;
    if (first === undefined || this.isReading) return;
    const readAtStage = this.stage() ?? first.order.readAtStage;
    this.isReading = true;
    const answer = await first.read().catch(() => undefined);
    this.isReading = false;
    first.order = { ...first.order, state: stateOf(answer), readAtStage };
  }

  private send(): void {
    const { confirmedOrders, failedRequests, failedBehindBalancer, lastFailureStage, seconds, first } = this;
    const counts = { confirmedOrders, failedRequests, failedBehindBalancer, lastFailureStage, seconds };
    this.publish({ ...counts, ...(first && { firstOrder: first.order }) });
  }
}

function stateOf(answer: Answer | undefined): FirstOrder['state'] {
  if (answer?.kind !== 'answer' || (answer.status >= 300 && answer.status !== notFound)) return 'unanswered';
  return (answer.body as { status?: unknown } | undefined)?.status === 'CONFIRMED' ? 'confirmed' : 'lost';
}
