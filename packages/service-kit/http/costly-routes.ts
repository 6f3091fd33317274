import type { FastifyRequest } from 'fastify';
import { Pace } from '../overload/pace.js';

/** With the deadline of a password hash, this stays below the timeout of nginx. */
const maxWaitMs = 2_000;

/** The routes that need no token and cost far more than a page. Their paces share nothing with orders and pages. */
export class CostlyRoutes {
  /** Each request costs a query, even if its password is never hashed. */
  private readonly passwords = new Pace({ perSecond: 100, burst: 100, maxWaitMs });
  /** The kernel keeps up to 2 MB for each client that does not read its file. */
  private readonly files = new Pace({ perSecond: 10, burst: 30, maxWaitMs });
  private readonly paces = new Map([
    ['/api/tokens', this.passwords],
    ['/api/accounts', this.passwords],
    ['/api/openapi.json', this.files],
    ['/api/docs/:file', this.files],
  ]);

  /** Calls `next` when it is the request's turn, which is at once on all other routes. */
  awaitTurn({ routeOptions }: FastifyRequest, next: (isRejected: boolean) => void): void {
    const turn = this.paces.get(routeOptions.url ?? '')?.takeTurn(performance.now());
    if (turn === undefined || turn.waitMs === 0) next(false);
    else setTimeout(next, turn.waitMs, turn.isRejected);
  }
}
