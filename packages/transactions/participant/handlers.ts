import type { Sql, Statement } from '#database/postgres/sql.js';
import { actionNamePattern } from '../branches/branch.js';
import { requireSchemaName } from '../participant-migrations.js';
import type { BranchHandler, BranchKey } from './branch-handler.js';

/** The handlers of a process, by the name of their action. */
export class Handlers {
  private readonly byName = new Map<string, BranchHandler>();

  add(handler: BranchHandler): void {
    const { name } = handler.action;
    if (!actionNamePattern.test(name))
      throw new Error(`The name of an action may only have letters and digits, unlike "${name}"`);
    if (this.byName.has(name)) throw new Error(`The action ${name} has two handlers`);
    requireSchemaName(handler.schema);
    this.byName.set(name, handler);
  }

  get all(): BranchHandler[] {
    return [...this.byName.values()];
  }

  get(action: string): BranchHandler | undefined {
    return this.byName.get(action);
  }

  /**
   * The handler for decisions without an action. Any handler can end a prepared transaction and write the fence, if all
   * have the same schema. Undefined otherwise.
   */
  get first(): BranchHandler | undefined {
    const [first, ...others] = this.byName.values();
    return others.every(({ schema }) => schema === first?.schema) ? first : undefined;
  }

  isFirstOfSchema(handler: BranchHandler): boolean {
    return this.all.find(({ schema }) => schema === handler.schema) === handler;
  }

  /** Whether the schema of a handler has another one. */
  hasSibling(handler: BranchHandler): boolean {
    return this.all.some((other) => other !== handler && other.schema === handler.schema);
  }

  /** The handler that has tried a branch; undefined if the branch has no reservation. */
  async ofReservation(sql: Sql, { gid, branch }: BranchKey): Promise<BranchHandler | undefined> {
    for (const handler of this.all) {
      if (handler.reservations === undefined) continue;
      const find: Statement<unknown> = {
        name: `${handler.action.name}-reservation`,
        text: `SELECT FROM ${handler.reservations} WHERE gid = $1 AND branch = $2 LIMIT 1`,
      };
      if ((await sql.run(find, [gid, branch])).length > 0) return handler;
    }
    return undefined;
  }
}
