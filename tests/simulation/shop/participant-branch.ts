import type { Statement } from '#database/postgres/sql.js';
import { only, type BranchHandler } from '#service-kit/participant/branch-handler.js';
import { Fence, type SetRow } from '#service-kit/participant/fence.js';

const statement = (name: string): Statement<SetRow> => ({ name: `shop-${name}`, text: '' });
const apply = statement('apply');
const reserve = statement('try');
const confirm = statement('confirm');
const cancel = statement('cancel');
const redo = statement('redo');
const undo = statement('undo');

const fence = new Fence('shop');
/** The tables know the work of each branch. */
const noValues = (): readonly unknown[] => [];

/** The branches of inventory and account. Like those of the services, with the statements of `ParticipantDatabase`. */
export const participantBranch: BranchHandler = {
  schema: 'shop',
  reservations: 'shop.reservations',
  apply: (sql, branches) => fence.runFenced(sql, branches, apply, noValues),
  try: (sql, branches) => fence.runFenced(sql, branches, reserve, noValues),
  confirm: (sql, branches) => fence.decide(sql, branches, confirm, ['tried']),
  cancel: (sql, branches) => fence.decide(sql, branches, cancel, ['applied', 'tried']),
  forbid: (sql, branch) => fence.forbid(sql, branch),
  redo: (sql, branch) => only(fence.runFenced(sql, [branch], redo, noValues)),
  undo: (sql, branch) => fence.undo(sql, branch, undo),
  find: (sql, branch) => fence.find(sql, branch),
};

/** The branch of the order. Nothing undoes a confirmed one. */
export const finalBranch: BranchHandler = { ...participantBranch, isFinal: true };
