import type { Sql } from '#database/postgres/sql.js';
import type { RehearseRepairReply, RehearseRepairRequest } from '#generated/tristate/audit/v1/audit.js';
import { fromWire } from '../branches/formats.js';
import type { Participant } from './participant.js';

/** Finds out what a repair would do to this service's branches of a transaction. It changes nothing. */
export async function rehearseRepair(
  { service, participant, sql }: { service: string; participant: Participant; sql: Sql },
  { gid, branches, isWanted }: RehearseRepairRequest,
): Promise<RehearseRepairReply> {
  const reply: RehearseRepairReply = { differences: [], doubts: [], refusals: [] };
  const addUnrepairable = (difference: string): void => {
    reply.differences.push(difference);
    reply.doubts.push(`${difference}. Decide whether to settle it by hand`);
  };
  const own = [...branches.keys()].filter((branch) => branches[branch]?.participant === service);
  for (const branch of own) {
    const { action = '', payload: sent, initiator } = fromWire(branches[branch]) ?? {};
    const handler = participant.has(action) ? participant.handler(action) : undefined;
    const payload = handler?.action.payload.safeParse(sent).data;
    if (handler === undefined || payload === undefined) {
      addUnrepairable(`the stable version cannot execute this ${action}`);
      continue;
    }
    const found = await participant.rehearse(handler, { gid, branch, payload, initiator, isWanted });
    if (found.difference !== undefined) reply.differences.push(found.difference);
    if (found.refusal !== undefined) reply.refusals.push(found.refusal);
    reply.doubts.push(...found.doubts);
    // These branches are found by their number, so work under a wrong number would be done a second time.
    if (handler.runsAlone !== true && initiator === undefined) continue;
    const text = `
      SELECT branch FROM ${handler.schema}.fence
      WHERE gid = $1 AND branch <> ALL ($2) AND state NOT IN ('refused', 'cancelled')`;
    for (const stray of await sql.run<{ branch: number }>({ name: 'repair-stray-branches', text }, [
      gid,
      own,
    ]))
      addUnrepairable(`the work of branch ${stray.branch} is no part of the transaction`);
  }
  return reply;
}
