import { z } from 'zod';
import type { Sql } from '#database/postgres/sql.js';
import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import { branchOf, type Action, type Branch } from '../branches/branch.js';
import type { BranchHandler } from '../participant/branch-handler.js';
import { undoneCode } from '../participant/branch-message.js';
import { defineHandler, type Step } from '../participant/define-handler.js';
import type { Intent, Intents } from './initiator.js';
import { IntentTable } from './intent-table.js';

export interface NewIntent {
  readonly id: string;
  readonly owner: string;
  readonly idempotencyKey: string;
  readonly input: unknown;
  readonly protocol: CommitProtocolName;
  readonly branches: readonly Branch[];
}

export interface StoredIntent extends Intent, Omit<NewIntent, 'idempotencyKey'> {
  readonly createdAt: string;
}

type NoPayload = Record<string, never>;

const columns = 'id, owner, input, protocol, branches, status, code, created_at AS "createdAt"';

/** The table `intents` of an added service. Each transaction gets a last branch, which confirms its intent. */
export class ServiceIntents extends IntentTable<StoredIntent> implements Intents<NewIntent, StoredIntent> {
  private readonly confirmAction: Action<NoPayload>;

  constructor(
    service: string,
    private readonly schema: string,
    sql: Sql,
    reads?: Sql,
  ) {
    super({ noun: 'intent', table: `${schema}.intents`, ownerColumn: 'owner', columns }, sql, reads);
    this.confirmAction = { participant: service, name: 'confirmIntent', payload: z.object({}) };
  }

  add({
    id,
    owner,
    idempotencyKey,
    input,
    protocol,
    branches,
  }: NewIntent): Promise<StoredIntent | 'duplicate'> {
    const { schema } = this;
    const all = [...branches, branchOf(this.confirmAction, {})];
    const text = `
      INSERT INTO ${schema}.intents (id, owner, idempotency_key, input, protocol, branches, participants)
      SELECT $1, $2, $3, $4, $5, $6, $7 WHERE ${schema}.require_open_id($1)
      ON CONFLICT (owner, idempotency_key) DO NOTHING RETURNING ${columns}`;
    const participants = all.map(({ participant }) => participant);
    const values = [
      id,
      owner,
      idempotencyKey,
      JSON.stringify(input),
      protocol,
      JSON.stringify(all),
      participants,
    ];
    return this.insert({ name: 'intent-insert', text }, values);
  }

  transactionOf(intent: StoredIntent): StoredIntent {
    return intent;
  }

  /** The handler of the last branch. A repair redoes or undoes it with the others, and so corrects the status. */
  newHandler(): BranchHandler<NoPayload> {
    const { schema } = this;
    const update = (name: string, assignments: string): Step<NoPayload> => {
      const statement = { name, text: `UPDATE ${schema}.intents SET ${assignments} WHERE id = $1` };
      return (sql, _payload, { gid }) => sql.run(statement, [gid]);
    };
    // A repair can apply the branch after `compensate`, so this removes the code that `compensate` sets.
    const apply = update('intent-mark-applied', `is_applied = true, code = nullif(code, '${undoneCode}')`);
    const nothing = (): Promise<void> => Promise.resolve();
    return defineHandler({
      action: this.confirmAction,
      schema,
      apply,
      compensate: update('intent-mark-undone', `is_applied = false, code = coalesce(code, '${undoneCode}')`),
      tcc: { try: nothing, confirm: apply, cancel: nothing },
    });
  }
}
