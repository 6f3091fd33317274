import { Problem } from '#contract/errors/problem.js';
import type { ExecuteReply, ExecuteRequest } from '#generated/tristate/coordinator/v1/coordinator.js';
import { CoordinatedExecution } from '#services/order/adapters/coordinated-execution.js';
import type { Ask, ExecuteResult } from '#transactions/client/coordinator-channels.js';
import { CoordinatorClient } from '#transactions/client/coordinator-client.js';
import { ResumeLoop } from '#transactions/client/resume-loop.js';
import { PostgresOrders } from '#services/order/adapters/orders.js';
import {
  PlaceOrder,
  type PlaceOrderRequest,
  type PlaceOrderResult,
} from '#services/order/domain/place-order.js';
import { PriceList } from '#services/order/domain/price-list.js';
import { ResumeOrders } from '#services/order/domain/resume-orders.js';
import { ProcessLife } from '#simulator/kernel/process-life.js';
import type { SimulatedProcess } from '#simulator/kernel/simulated-process.js';
import type { World } from '#simulator/kernel/world.js';
import type { CoordinatorProcess } from './coordinator-process.js';
import { newLog } from './observation.js';
import type { OrderDatabase } from './order-database.js';
import { ParticipantConnection } from './participant-connection.js';

interface DeskParts {
  readonly world: World;
  readonly database: OrderDatabase;
  readonly coordinators: readonly CoordinatorProcess[];
  readonly newId: () => string;
}

const deadlineMs = 2_000;
/** Interval at which a waiting request notices a new coordinator. */
const reconnectMs = 400;
const inventoryIsSilent = new Problem('upstream-unavailable');

/** The shop's order service in a simulated process. Only its calls to other services are replaced. */
export class OrderDesk {
  private running: { placeOrder: PlaceOrder; connection: ParticipantConnection } | undefined;
  /** As on the real streams, a response ends all calls of the process for its transaction. */
  private readonly calls = new Map<string, ((result: ExecuteResult) => void)[]>();

  constructor(
    readonly process: SimulatedProcess,
    private readonly parts: DeskParts,
  ) {
    process.whenStarted.push(() => this.start());
    process.whenCrashed.push(() => {
      this.running?.connection.crash();
      this.running = undefined;
      this.calls.clear();
    });
  }

  /** After an error the customer learns nothing, and asks again. */
  place(request: PlaceOrderRequest, answer: (result: PlaceOrderResult) => void): void {
    if (this.running === undefined) return;
    const { life } = this.running.connection;
    this.running.placeOrder.place(request, life.nowMs() + deadlineMs).then(
      (result) => life.act(() => answer(result)),
      (error: unknown) => newLog(life).warn({ err: error }, 'a request failed'),
    );
  }

  private start(): void {
    const { world, database, newId } = this.parts;
    const life = new ProcessLife(world, this.process);
    const nowMs = (): number => world.nowMs;
    const connection = new ParticipantConnection(life, database);
    const orders = new PostgresOrders(connection);
    const prices = new PriceList({ quote: (skus) => this.quote(skus) }, nowMs);
    const execution = new CoordinatedExecution(
      connection,
      new CoordinatorClient(
        { execute: (...call) => this.execute(life, ...call), close: () => undefined },
        newLog(life),
      ),
      life,
    );
    new ResumeLoop(new ResumeOrders(orders, prices, execution, newLog(life)), newLog(life), life).start();
    this.running = { connection, placeOrder: new PlaceOrder(orders, prices, execution, nowMs, newId) };
  }

  /** Under faults inventory may be silent, or may not know the products yet. */
  private quote(skus: readonly string[]): Promise<Map<string, number>> {
    const { world } = this.parts;
    if (!world.failsStatement()) return Promise.resolve(new Map(skus.map((sku) => [sku, 1])));
    return world.random.chance(0.7)
      ? Promise.reject(inventoryIsSilent)
      : Promise.resolve(new Map<string, number>());
  }

  /** Like `CoordinatorChannels`: the request waits for an active coordinator, and is sent again to the next one. */
  private execute(life: ProcessLife, ask: Ask, deadlineAtMs: number): Promise<ExecuteResult> {
    return life.ask((resolve) => {
      let sentInTerm = 0;
      let cancel = (): void => undefined;
      const end = (result: ExecuteResult): void => {
        cancel();
        resolve(result);
      };
      const look = (): void => {
        // After a pause, two coordinators can consider themselves active.
        const later = this.parts.coordinators.filter(({ activeTerm }) => activeTerm > sentInTerm);
        const to = later[life.world.random.below(later.length)];
        if (to !== undefined) {
          this.send(to, { ...ask, resumed: ask.resumed || sentInTerm > 0 });
          sentInTerm = to.activeTerm;
        }
        if (life.nowMs() >= deadlineAtMs) return end({ outcome: 'timeout' });
        cancel = life.after(sentInTerm === 0 ? reconnectMs / 4 : reconnectMs, look);
      };
      this.calls.set(ask.gid, [...(this.calls.get(ask.gid) ?? []), end]);
      look();
    });
  }

  private send(to: CoordinatorProcess, ask: Ask): void {
    const { process } = this;
    const { world } = this.parts;
    const request: ExecuteRequest = { correlationId: ask.gid, sender: process.name, sentAtUs: 0, ...ask };
    const receive = (reply: ExecuteReply): void => {
      for (const end of this.calls.get(reply.gid)?.splice(0) ?? []) end({ outcome: 'success', reply });
    };
    const stream = to.openStream();
    world.send(process, to.process, () =>
      stream(request, (reply) => world.send(to.process, process, () => receive(reply))),
    );
  }
}
