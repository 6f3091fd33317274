import { Problem } from '#contract/errors/problem.js';
import type { Database, Session } from '#database/postgres/database.js';

/** `before`: the statement is not sent. `after`: it is executed, and its response is lost. */
export type Moment = 'before' | 'after';

/** The view of one process on real databases whose primary it loses at a chosen statement, with the errors of `Database`. */
export class LosablePrimary {
  isLost = false;
  private statementsLeft = Infinity;
  private moment: Moment = 'before';

  /** @param statement counts from 1 */
  loseAt(statement: number, moment: Moment): void {
    [this.statementsLeft, this.moment] = [statement, moment];
  }

  restore(): void {
    [this.statementsLeft, this.isLost] = [Infinity, false];
  }

  wrap(database: Database): Database {
    const wrapSession = (session: Session): Session => ({
      run: (statement, values) => this.send(() => session.run(statement, values)),
      command: (text) => this.send(() => session.command(text)),
    });
    const changed: Pick<Database, 'run' | 'session'> = {
      run: (statement, values) => this.send(() => database.run(statement, values)),
      session: (work) => database.session((session) => work(wrapSession(session))),
    };
    return Object.assign(Object.create(database) as Database, changed);
  }

  private async send<Result>(statement: () => Promise<Result>): Promise<Result> {
    if (this.isLost) throw new Problem('no-primary');
    this.statementsLeft -= 1;
    if (this.statementsLeft > 0) return statement();
    this.isLost = true;
    if (this.moment === 'before') throw new Problem('no-primary');
    await statement();
    throw new Problem('upstream-unavailable');
  }
}
