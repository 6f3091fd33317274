import type { Sql } from '#database/postgres/sql.js';
import type {
  RehearseRepairReply,
  RehearseRepairRequest,
  RehearseSequenceReply,
  RehearseSequenceRequest,
} from '#generated/tristate/audit/v1/audit.js';
import { fromWire } from '../branches/formats.js';
import { undoneCode } from './branch-message.js';
import type { BranchRepair, RehearsalStep } from './branch-repairs.js';
import type { Participant } from './participant.js';

interface RehearsingService {
  readonly service: string;
  readonly participant: Participant;
  readonly sql: Sql;
}

/** Finds out what a repair would do to this service's branches of a transaction. It changes nothing. */
export async function rehearseRepair(
  own: RehearsingService,
  request: RehearseRepairRequest,
): Promise<RehearseRepairReply> {
  const { branches, unknownActions } = findOwnBranches(own, request);
  const [results = []] = await own.participant.rehearseSteps([{ branches, isKept: false }], 'rehearsal');
  const unrepairable = [
    ...unknownActions.map((action) => `the stable version cannot execute this ${action}`),
    ...(await findStrayWork(own.sql, branches)),
  ].map((difference) => ({
    difference,
    doubts: [`${difference}. Decide whether to settle it by hand`],
    isUnproven: true,
  }));
  return toReply(branches, [...results, ...unrepairable]);
}

/** Finds out what several repairs would do, if they ran one after the other. It changes nothing. */
export async function rehearseSequence(
  own: RehearsingService,
  request: RehearseSequenceRequest,
): Promise<RehearseSequenceReply> {
  const steps = request.steps.map(({ repair, isKept }) => ({
    branches: repair === undefined ? [] : findOwnBranches(own, repair).branches,
    isKept,
  }));
  const results = await own.participant.rehearseSteps(steps, 'sequence');
  return { replies: steps.map(({ branches }, index) => toReply(branches, results[index] ?? [])) };
}

/** Returns this service's branches in the order in which a repair changes them. */
function findOwnBranches(
  { service, participant }: RehearsingService,
  { gid, branches: all, isWanted }: RehearseRepairRequest,
): { branches: RehearsalStep['branches']; unknownActions: string[] } {
  const branches: RehearsalStep['branches'][number][] = [];
  const unknownActions: string[] = [];
  for (const [branch, wire] of all.entries()) {
    if (wire.participant !== service) continue;
    const { action = '', payload: sent, initiator } = fromWire(wire) ?? {};
    const handler = participant.has(action) ? participant.handler(action) : undefined;
    const payload = handler?.action.payload.safeParse(sent).data;
    if (handler === undefined || payload === undefined) unknownActions.push(action);
    else branches.push({ handler, goal: { gid, branch, payload, initiator, isWanted } });
  }
  return { branches: isWanted ? branches : branches.toReversed(), unknownActions };
}

/** Some branches are found by their number, so a repair would repeat work that is recorded under a wrong number. */
async function findStrayWork(sql: Sql, branches: RehearsalStep['branches']): Promise<string[]> {
  const found = branches.find(
    ({ handler, goal }) => handler.runs !== undefined || goal.initiator !== undefined,
  );
  if (found === undefined) return [];
  const text = `
    SELECT branch FROM ${found.handler.schema}.fence
    WHERE gid = $1 AND branch <> ALL ($2) AND state NOT IN ('refused', 'cancelled')`;
  const values = [found.goal.gid, branches.map(({ goal }) => goal.branch)];
  const strays = await sql.run<{ branch: number }>({ name: 'repair-stray-branches', text }, values);
  return strays.map(({ branch }) => `the work of branch ${branch} is no part of the transaction`);
}

function toReply(branches: RehearsalStep['branches'], results: readonly BranchRepair[]): RehearseRepairReply {
  const numbersOf = (matches: (result: BranchRepair | undefined) => boolean | undefined): number[] =>
    branches.filter((_, index) => matches(results[index])).map(({ goal }) => goal.branch);
  return {
    differences: results.flatMap(({ difference }) => difference ?? []),
    doubts: results.flatMap(({ doubts }) => doubts),
    refusals: results.flatMap(({ refusal }) => refusal ?? []),
    fallibleBranches: numbersOf((result) => result?.isFallible),
    undoneBranches: numbersOf((result) => result?.refusal === undoneCode),
    isUnproven: results.some(({ isUnproven }) => isUnproven),
  };
}
