import { Problem } from '#contract/errors/problem.js';
import { CoordinatedExecution } from '#services/order/adapters/stage-10/coordinated-execution.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import {
  PlaceOrder,
  type PlaceOrderRequest,
  type PlaceOrderResult,
} from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { ResumeOrders } from '#services/order/domain/resume-orders.js';
import { ProcessLife } from '../kernel/process-life.js';
import type { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import type { Invariants } from '../invariants/invariants.js';
import { WatchedRequest, type NoEffectPromises } from '../invariants/no-effect-promises.js';
import { newCoordinatorClient } from './coordinator-calls.js';
import type { CoordinatorProcess } from './coordinator-process.js';
import type { Desk, Response } from './customers.js';
import type { Wish } from './draw-shop.js';
import { newLog } from './observation.js';
import type { OrderDatabase } from './order-database.js';
import { gidOf, indexOfGid } from './orders-to-place.js';
import { ParticipantConnection } from './participant-connection.js';

interface DeskParts {
  readonly world: World;
  readonly database: OrderDatabase;
  readonly coordinators: readonly CoordinatorProcess[];
  readonly invariants: Invariants;
  readonly promises: NoEffectPromises;
  readonly newId: () => string;
}

const deadlineMs = 2_000;
const inventoryIsSilent = new Problem('upstream-unavailable');

/** The shop's order service in a simulated process. Only its calls to other services are replaced. */
export class OrderDesk implements Desk {
  private running:
    | { placeOrder: (watched: WatchedRequest) => PlaceOrder; connection: ParticipantConnection }
    | undefined;

  constructor(
    readonly process: SimulatedProcess,
    private readonly parts: DeskParts,
  ) {
    process.whenStarted.push(() => this.start());
    process.whenCrashed.push(() => {
      this.running?.connection.crash();
      this.running = undefined;
    });
  }

  /** After an error the customer learns nothing, and asks again. */
  ask(wish: Wish, answer: (response: Response) => void): void {
    if (this.running === undefined) return;
    const { life } = this.running.connection;
    const watched = new WatchedRequest();
    const placed = this.running.placeOrder(watched).place(requestOf(wish), life.nowMs() + deadlineMs);
    this.parts.promises.note(watched, placed).then(
      (result) => life.act(() => answer(this.responseOf(wish, result))),
      (error: unknown) => newLog(life).warn({ err: error }, 'a request failed'),
    );
  }

  private responseOf({ key }: Wish, placed: PlaceOrderResult): Response {
    if (placed.result !== 'placed') return placed;
    const { id, status } = placed.order;
    if (status === 'PENDING') return { result: 'pending' };
    const outcome = status === 'CONFIRMED' ? 'committed' : 'aborted';
    return { result: 'final', told: () => this.parts.invariants.customerTold(indexOfGid(id), key, outcome) };
  }

  private start(): void {
    const { world, database, newId } = this.parts;
    const life = new ProcessLife(world, this.process);
    const nowMs = (): number => world.nowMs;
    const connection = new ParticipantConnection(life, database);
    const orders = new PostgresOrders(connection);
    const prices = new PriceList({ quote: (skus) => this.quote(skus) }, nowMs);
    const coordinator = newCoordinatorClient(life, this.parts.coordinators);
    const execution = new CoordinatedExecution(connection, coordinator, life);
    new ResumeLoop(new ResumeOrders(orders, prices, execution, newLog(life)), newLog(life), life).start();
    const placeOrder = (watched: WatchedRequest): PlaceOrder =>
      new PlaceOrder(orders, prices, watched.watch(execution), nowMs, watched.ids(newId));
    this.running = { connection, placeOrder };
  }

  /** Under faults inventory may be silent, or may not know the products yet. */
  private quote(skus: readonly string[]): Promise<Map<string, number>> {
    const { world } = this.parts;
    if (!world.failsStatement()) return Promise.resolve(new Map(skus.map((sku) => [sku, 1])));
    return world.random.chance(0.7)
      ? Promise.reject(inventoryIsSilent)
      : Promise.resolve(new Map<string, number>());
  }
}

function requestOf({ key, protocol, portions: [stock = [], money = []] }: Wish): PlaceOrderRequest {
  const items = stock.map(({ row, amount }) => ({ sku: `product-${row}`, quantity: amount }));
  return { accountId: gidOf(money[0]?.row ?? 0), idempotencyKey: String(key), protocol, items };
}
