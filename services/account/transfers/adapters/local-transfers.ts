import type { Database, Sql } from '#database/postgres/database.js';
import type { Outcome } from '#protocols/commit/messages.js';
import type { What } from '#protocols/trace/protocol-event.js';
import { currentScope } from '#service-kit/logging/correlation.js';
import type { Trace } from '#service-kit/trace/trace.js';
import { stateAfter } from '#transactions/participant/branch-resource.js';
import { applyBranch } from '#transactions/participant/local-branch.js';
import { branchesOf } from '../domain/branches.js';
import type { NewTransfer, Transfer, TransferExecution } from '../domain/transfers.js';
import { deposit, withdraw } from './handlers.js';
import { PostgresTransfers } from './transfers.js';

const saveBranches = { name: 'transfer-save-branches', text: 'SAVEPOINT branches' };
const dropBranches = { name: 'transfer-drop-branches', text: 'ROLLBACK TO SAVEPOINT branches' };

/** Both accounts are in one database. So without a coordinator, a transfer and its branches are one ACID transaction. */
export class LocalTransfers implements TransferExecution {
  constructor(
    private readonly database: Database,
    private readonly trace: Trace,
  ) {}

  protocolOf(): 'local' {
    return 'local';
  }

  async start(transfer: NewTransfer): Promise<Transfer | 'duplicate'> {
    const result = await this.database.transaction(async (sql) => {
      const transfers = new PostgresTransfers(sql);
      const added = await transfers.add(transfer);
      if (added === 'duplicate') return added;
      this.record(added, { kind: 'began', protocol: 'local' });
      if (added.status !== 'PENDING') return added;
      return (await transfers.end(added, await this.applyAll(sql, added))) ?? added;
    });
    if (result === 'duplicate') return result;
    const { code } = result;
    this.record(result, { kind: 'logged', record: code === undefined ? 'commit' : 'abort', forced: true });
    this.record(result, { kind: 'ended', outcome: code === undefined ? 'committed' : `aborted ${code}` });
    return result;
  }

  /** Only a coordinator has left this transfer PENDING, and only a coordinator can end it. */
  resume(transfer: Transfer): Promise<Transfer> {
    return Promise.resolve(transfer);
  }

  /** Applies both branches, or neither. */
  private async applyAll(sql: Sql, transfer: Transfer): Promise<Outcome> {
    await sql.run(saveBranches, []);
    for (const [branch, { action, payload }] of branchesOf(transfer, true).entries()) {
      const handler = action === withdraw.action.name ? withdraw : deposit;
      const answer = await applyBranch({ sql, handler, key: { gid: transfer.id, branch }, payload });
      this.record(transfer, { kind: 'did', branch, state: stateAfter('apply', answer), action });
      if (answer.outcome === 'done') continue;
      await sql.run(dropBranches, []);
      return { outcome: 'aborted', code: answer.code };
    }
    return { outcome: 'committed' };
  }

  private record({ id }: Transfer, what: What): void {
    this.trace.record(id, currentScope()?.correlationId ?? '', what);
  }
}
