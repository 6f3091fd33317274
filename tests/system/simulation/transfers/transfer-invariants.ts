import { maxAmountMinor } from '#contract/account/schemas.js';
import type { Transfer } from '#services/account/transfers/domain/transfers.js';
import { NoEffectPromises } from '../invariants/no-effect-promises.js';
import { Violation, type Invariant } from '../invariants/violation.js';
import type { CoordinatorDatabase } from '../shop/coordinator-database.js';
import { indexOfGid } from '../shop/orders-to-place.js';
import { withStatus, type AccountDatabase, type StoredTransfer } from './account-database.js';

/** Checks the invariants of transfers against the committed rows. Without a protocol, only some of them hold. */
export class TransferInvariants {
  readonly promises = new NoEffectPromises();
  private readonly told = new Map<string, Transfer['status']>();
  private readonly credited = new Set<string>();

  constructor(
    private readonly accounts: AccountDatabase,
    private readonly log: CoordinatorDatabase,
    private readonly opening: ReadonlyMap<string, number>,
    private readonly fail: (violation: Violation) => void,
  ) {}

  senderTold({ id, status }: Transfer): void {
    if (!this.told.has(id)) this.told.set(id, status);
  }

  /** After every commit. */
  checkRows(): void {
    for (const [id, opening] of this.opening) this.checkAccount(id, opening);
    for (const transfer of this.accounts.all('transfer')) {
      const { id, protocol, isCredited, isEnded } = transfer;
      if (protocol === 'none') continue;
      const gid = indexOfGid(id);
      const done = this.doneOf(id);
      if (done.includes('deposit') && !this.isSafe(transfer))
        this.violate('only committed work is visible', `${gid} is credited before it is safe`);
      if (isCredited) this.credited.add(id);
      else if (this.credited.has(id) && !this.log.has(gid, 'undoing'))
        this.violate('what has ended stays ended', `the credit of ${gid} was taken back without a repair`);
      // A divergence of 3PC can reach the log later.
      if (isEnded && protocol !== '3pc' && this.isHalfDone(transfer))
        this.violate('all branches or none', `${gid} is ${withStatus(transfer).status} with ${done.join()}`);
    }
  }

  /** When all transactions and repairs have ended. */
  checkEnd(): void {
    this.promises.check(
      (gid) => this.accounts.get('transfer', gid) !== undefined,
      (gid) => this.doneOf(gid).length > 0,
    );
    const transfers = this.accounts.all('transfer').filter(({ protocol }) => protocol !== 'none');
    for (const transfer of transfers) {
      const gid = indexOfGid(transfer.id);
      const { status } = withStatus(transfer);
      if (this.isHalfDone(transfer) && !this.isSpentBeforeRepair(transfer)) {
        const invariant = this.log.has(gid, 'diverged')
          ? 'a repair ends with one outcome'
          : 'a divergence is known';
        throw new Violation(invariant, `${gid} is ${status} with ${this.doneOf(transfer.id).join()}`);
      }
      if ((this.told.get(transfer.id) ?? status) !== status && !this.log.has(gid, 'diverged'))
        throw new Violation('an outcome stays', `${gid} is ${status}, unlike in its response`);
      if (transfer.isCredited && transfer.idempotencyKey.startsWith('released'))
        throw new Violation('a key pays once', `${gid} has released its key, and was paid`);
    }
  }

  isHalfDone(transfer: StoredTransfer): boolean {
    return this.doneOf(transfer.id).length !== (withStatus(transfer).status === 'CONFIRMED' ? 2 : 0);
  }

  /** The flaw of 3PC: a deposit has committed alone, and the repair cannot take back what the receiver has spent. */
  isSpentBeforeRepair({ id, toAccountId, amountMinor, isCredited }: StoredTransfer): boolean {
    const { balance = 0 } = this.accounts.get('account', toAccountId) ?? {};
    return isCredited && balance < amountMinor && this.log.has(indexOfGid(id), 'undoing');
  }

  private checkAccount(id: string, opening: number): void {
    let [balance, held] = [opening, 0];
    for (const { action, payload, isTried } of this.accounts.all('branch')) {
      if (payload.accountId !== id) continue;
      if (!isTried) balance += action === 'deposit' ? payload.amountMinor : -payload.amountMinor;
      else if (action === 'withdraw') held += payload.amountMinor;
    }
    const actual = this.accounts.get('account', id);
    if (actual?.balance !== balance || actual.held !== held || balance > maxAmountMinor)
      this.violate(
        'money and stock are conserved',
        `${id} has ${JSON.stringify(actual)}, not ${balance} and ${held}`,
      );
  }

  private isSafe({ id, protocol }: StoredTransfer): boolean {
    if (protocol === 'saga') return this.doneOf(id).includes('withdraw');
    return this.log.has(indexOfGid(id), protocol === '3pc' ? 'pre-commit' : 'commit');
  }

  private doneOf(id: string): string[] {
    return this.accounts
      .all('branch')
      .flatMap(({ gid, isTried, action }) => (gid === id && !isTried ? action : []));
  }

  private violate(invariant: Invariant, what: string): void {
    this.fail(new Violation(invariant, what));
  }
}
