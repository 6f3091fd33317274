import type { Random } from '../kernel/random.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import type { World } from '../kernel/world.js';
import type { Wish } from './draw-shop.js';

export type Response =
  | { readonly result: 'key-reused' | 'pending' }
  | { readonly result: 'overloaded'; readonly retryAfterMs?: number }
  /** `told` is called when the response reaches the customer. */
  | { readonly result: 'final'; readonly told: () => void };

/** An instance that takes the requests of customers. */
export interface Desk {
  readonly process: SimulatedProcess;
  ask(wish: Wish, answer: (response: Response) => void): void;
}

/** Maximum of requests by a customer without a final response, under the same key. */
const maxRequests = 3;
const askAgainMs = 2_500;

/** Customers send their orders to any instance, and repeat them after a refusal, a PENDING or a silence. */
export class Customers {
  waiting = 0;
  /** Number of responses that refused an order because of an overload. */
  refused = 0;
  /** It never fails. */
  private readonly process = new SimulatedProcess('customers', false);

  constructor(
    private readonly world: World,
    private readonly random: Random,
    private readonly desks: readonly Desk[],
  ) {
    this.process.isUp = true;
  }

  want(wish: Wish): void {
    const { atMs, twinAfterMs } = wish;
    for (const afterMs of twinAfterMs === undefined ? [0] : [0, twinAfterMs]) {
      this.waiting += 1;
      this.world.plan(undefined, atMs + afterMs, () => this.request(wish, 1));
    }
  }

  private request(wish: Wish, attempt: number): void {
    const { world, random, process } = this;
    const desk = this.desks[random.below(this.desks.length)];
    if (desk === undefined) return;
    let isOver = false;
    const end = (isFinal: boolean): void => {
      if (isOver) return;
      isOver = true;
      if (isFinal || attempt === maxRequests) this.waiting -= 1;
      else this.request(wish, attempt + 1);
    };
    const receive = (placed: Response): void => {
      if (placed.result === 'key-reused')
        world.fail(new Error(`A retry of key ${wish.key} is taken for another order`));
      else if (placed.result === 'overloaded') {
        this.refused += 1;
        world.plan(undefined, random.pick([0, 30, placed.retryAfterMs ?? 1_000]), () => end(false));
      } else if (placed.result === 'final') {
        placed.told();
        end(true);
      }
    };
    world.startTimer(undefined, askAgainMs, () => end(false));
    world.send(process, desk.process, () =>
      desk.ask(wish, (placed) => world.send(desk.process, process, () => receive(placed))),
    );
  }
}
