import type pg from 'pg';
import { Problem } from '#contract/errors/problem.js';
import { socketOf } from './silent-connections.js';
import { isConnectionFailure, sqlStateOf } from './sql.js';

/** Errors after which a prepared statement of the connection is outdated, missing, or exists twice. */
const brokenStatementStates = new Set(['0A000', '26000', '42P05']);
/** Commands that leave nothing on the connection once the transaction has ended. */
const transactionCommand = /^\s*(BEGIN|COMMIT|ROLLBACK|PREPARE TRANSACTION|SAVEPOINT|RELEASE|SET LOCAL|$)/i;

/**
 * A connection that one session has borrowed from the pool. The pool gets it back only when no transaction is open, no
 * result is outstanding, and the session can send nothing more. If that cannot be proved, the connection is closed.
 *
 * Closing it after every error would be simpler. But an overload causes timeouts, and a new connection costs the server
 * far more than a statement, so the overload would sustain itself.
 */
export class LentConnection {
  private readonly commands: string[] = [];
  private readonly inFlight = { statement: 0, command: 0 };
  private hasLatestQueryFailed = false;
  private isReturned = false;

  /** @param release returns the client to the pool, or closes it */
  constructor(
    private readonly client: pg.PoolClient,
    private readonly release: (mustClose: boolean) => void,
  ) {}

  /** Sends a statement, or the text of a command. */
  async query(query: pg.QueryConfig | string): Promise<pg.QueryResult> {
    if (this.isReturned) throw new Error('The session has ended, so its connection accepts no statement');
    const kind = typeof query === 'string' ? 'command' : 'statement';
    if (typeof query === 'string') this.commands.push(query);
    this.inFlight[kind] += 1;
    // Statements that are sent together, such as BEGIN and its successor, go to the server in one packet.
    const socket = socketOf(this.client);
    socket.cork();
    process.nextTick(() => socket.uncork());
    try {
      const result = await this.client.query(query);
      this.hasLatestQueryFailed = false;
      return result;
    } catch (error) {
      this.hasLatestQueryFailed = true;
      throw error;
    } finally {
      this.inFlight[kind] -= 1;
    }
  }

  returnAfterSuccess(): void {
    this.isReturned = true;
    const { statement, command } = this.inFlight;
    // pg reports an error before it learns the new status of the transaction.
    const isStatusKnown = statement + command === 0 && !this.hasLatestQueryFailed;
    if (isStatusKnown && this.isIdle()) this.release(false);
    else this.rollBackAndRelease();
  }

  returnAfterError(error: unknown): void {
    this.isReturned = true;
    // An abandoned statement may wait for a lock, whose holder may need this place in the pool. After a failure, the
    // other statements of the transaction fail at once.
    const mayBlock = this.inFlight.statement > 0 && !this.hasLatestQueryFailed;
    const mayHaveChangedSettings = this.commands
      .flatMap((text) => text.split(';'))
      .some((text) => !transactionCommand.test(text));
    // A new connection to the same address may reach the new primary.
    const isWrongServer = error instanceof Problem && error.code === 'no-primary';
    if (mayBlock || mayHaveChangedSettings || isWrongServer || spoilsConnection(error)) this.release(true);
    else this.rollBackAndRelease();
  }

  /** The server responds in order, so the response to the rollback proves that all earlier results have arrived. */
  private rollBackAndRelease(): void {
    this.client.query('ROLLBACK; SELECT pg_advisory_unlock_all()').then(
      () => this.release(!this.isIdle()),
      () => this.release(true),
    );
  }

  private isIdle(): boolean {
    return this.client.getTransactionStatus() === 'I';
  }
}

/** True for an error of the server after which further statements on the same connection would fail too. */
export function spoilsConnection(error: unknown): boolean {
  const state = sqlStateOf(error);
  return state !== undefined && (isConnectionFailure(state) || brokenStatementStates.has(state));
}
