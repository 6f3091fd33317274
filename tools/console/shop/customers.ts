import { LRUCache } from 'lru-cache';
import { CustomerSession } from '#client/customer-session.js';
import type { FrontDoorClient } from '#client/front-door-client.js';
import { openAccount } from '#client/open-account.js';
import type { Session, Sessions } from '../sessions/sessions.js';

const openingBalanceMinor = 10_000_000;
const timeoutMs = 10_000;
const maxCustomers = 1_000;

/** The customer of each session: an account that the console opens before the first order. */
export class Customers {
  private readonly known = new LRUCache<string, Promise<CustomerSession>>({ max: maxCustomers });

  constructor(
    private readonly frontDoor: FrontDoorClient,
    private readonly sessions: Sessions,
  ) {}

  of(session: Session): Promise<CustomerSession> {
    const known = this.known.get(session.id);
    if (known !== undefined) return known;
    const opened = this.open(session);
    this.known.set(session.id, opened);
    opened.catch(() => this.known.delete(session.id));
    return opened;
  }

  /** Another stage may have other databases, without these accounts. */
  forgetAll(): void {
    this.known.clear();
  }

  private async open(session: Session): Promise<CustomerSession> {
    const credentials = { owner: `visitor-${session.id}`, password: this.sessions.secretOf(session) };
    // The account exists already if the console has restarted.
    await openAccount(this.frontDoor, credentials, openingBalanceMinor, timeoutMs);
    const customer = new CustomerSession(this.frontDoor, credentials, { timeoutMs });
    await customer.bearerToken();
    return customer;
  }
}
