import { committedAloneCode } from '../commit/three-phase-commit/participant.js';
import { serviceOf } from './lanes.js';
import type { ProtocolEvent, What } from './protocol-event.js';
import { endOf } from './transaction-end.js';

/**
 * What a branch has left in the books of its service.
 *
 * - `moved`: its work is committed.
 * - `held`: its work is reserved or prepared, and waits for a decision.
 * - `returned`: its work was committed, and has been compensated.
 * - `cancelled`: nothing remains, and no event shows that its work was ever committed.
 * - `untouched`: it has refused its work, or was never asked for it.
 * - `unknown`: the events prove none of these states.
 */
export type EffectState = 'moved' | 'held' | 'returned' | 'cancelled' | 'untouched' | 'unknown';

export interface Effect {
  readonly service: string;
  /** Absent for the first action of a service. */
  readonly action?: string;
  readonly state: EffectState;
}

export interface Effects {
  /** True for an order, whose inventory stands for its stock, and whose account for its money. */
  readonly isOrder: boolean;
  /** In the order of the branches. The branch that only sets an order's status is absent. */
  readonly branches: readonly Effect[];
  /** True if the transaction has ended with all of its work or with none, so that no late message changes it. */
  readonly isSettled: boolean;
}

export interface TransactionRecord {
  readonly events: readonly ProtocolEvent[];
  /** The processes that did not respond, so that their latest events may be absent. */
  readonly missing?: readonly string[] | undefined;
  /** True if the events were read earlier, and the shop does not show them now. */
  readonly isCopy?: boolean | undefined;
}

/** What one event proves about its branch. `unreached`: a request for the work has certainly not arrived. */
type Fact = 'asked' | 'unreached' | 'refused' | 'held' | 'worked' | 'commit-asked' | 'undo-asked' | 'undone';

interface Finding {
  readonly branch: number;
  readonly fact: Fact;
  /** Undefined if the event names no phase. */
  readonly phase?: string;
}

/** For each phase: what its request proves, and what its response `done` proves. */
const factsOfPhase = new Map<string, readonly [request: Fact, done: Fact]>([
  ['apply', ['asked', 'worked']],
  ['try', ['asked', 'held']],
  ['prepare', ['asked', 'held']],
  ['can-commit', ['asked', 'held']],
  ['pre-commit', ['held', 'held']],
  ['confirm', ['commit-asked', 'worked']],
  ['commit', ['commit-asked', 'worked']],
  ['do-commit', ['commit-asked', 'worked']],
  ['cancel', ['undo-asked', 'undone']],
  ['abort', ['undo-asked', 'undone']],
  ['redo', ['commit-asked', 'worked']],
  ['undo', ['undo-asked', 'undone']],
]);

const factOfState = new Map<string, Fact>([
  ...['applied', 'confirmed', 'committed', 'redone'].map((state) => [state, 'worked'] as const),
  ...['tried', 'prepared', 'pre-committed'].map((state) => [state, 'held'] as const),
  ...['cancelled', 'aborted'].map((state) => [state, 'undone'] as const),
  ['refused', 'refused'],
]);

/** Every order begins with these branches, although an order that ends early has no event of the later ones. */
const firstServicesOfOrder = ['inventory', 'account'];

/**
 * Returns what each branch of a transaction has done, under any protocol and at any stage. A branch is judged by its own
 * events and not by the outcome, because `none`, 3PC and stages 8 and 9 can leave branches that contradict the outcome.
 *
 * @param isOrder whether the transaction is an order; by default, its events decide
 */
export function effectsOf(record: TransactionRecord, isOrder = beganAsOrder(record.events)): Effects {
  const events = record.events.toSorted((one, other) => one.atUs - other.atUs);
  const findings = events.flatMap(({ what }) => findingOf(what) ?? []);
  const isLocal = events.some(({ what }) => what.kind === 'began' && what.protocol === 'local');
  const hasEnded = endOf(events) !== undefined;
  const branches = listBranches(events, isOrder).map(([branch, named]): Effect => {
    const state = isLocal ? localStateOf(branch, findings, events) : stateOf(branch, findings, events);
    // A process that does not respond may have carried out a decision since its last event.
    const isSilent = record.isCopy || record.missing?.some((name) => baseServiceOf(name) === named.service);
    const isOutdated = isSilent && (state === 'held' || (state === 'moved' && !hasEnded && !isLocal));
    return { ...named, state: isOutdated ? 'unknown' : state };
  });
  const areAll = (...states: EffectState[]): boolean => branches.every(({ state }) => states.includes(state));
  const isSettled = hasEnded && (areAll('moved') || areAll('returned', 'cancelled', 'untouched'));
  return { isOrder, branches, isSettled };
}

/** The service of an instance or of a canary. */
export const baseServiceOf = (process: string): string => serviceOf(process).replace(/-canary$/, '');

function beganAsOrder(events: readonly ProtocolEvent[]): boolean {
  const initiators = events.flatMap(({ process, what }) =>
    'message' in what && what.message === 'execute' ? ('from' in what ? what.from : process) : [],
  );
  if (initiators.length > 0) return initiators.some((name) => baseServiceOf(name) === 'order');
  // Without a coordinator, the only other transaction is a transfer, whose branches name their actions.
  return (
    events.some(({ what }) => what.kind === 'began') &&
    !events.some(({ what }) => what.kind === 'did' && what.action !== undefined)
  );
}

function listBranches(events: readonly ProtocolEvent[], isOrder: boolean): [number, Omit<Effect, 'state'>][] {
  const named = new Map<number, Omit<Effect, 'state'>>();
  for (const { process, what } of events) {
    const finding = findingOf(what);
    if (finding === undefined) continue;
    const service = baseServiceOf(participantOf(process, what));
    const action = what.kind === 'did' && what.action !== undefined ? { action: what.action } : {};
    if (service !== '') named.set(finding.branch, { ...named.get(finding.branch), service, ...action });
  }
  if (isOrder) firstServicesOfOrder.forEach((service, branch) => named.set(branch, { service }));
  return [...named].filter(([, { service }]) => service !== 'order').sort(([one], [other]) => one - other);
}

function participantOf(process: string, what: What): string {
  if (what.kind === 'did') return what.service ?? process;
  if (what.kind === 'no-response') return what.from;
  if (what.kind === 'sent') return factsOfPhase.has(what.message) ? what.to : process;
  return what.kind === 'received' && !factsOfPhase.has(what.message) ? what.from : process;
}

function findingOf(what: What): Finding | undefined {
  const branch = 'branch' in what ? what.branch : undefined;
  if (branch === undefined) return undefined;
  const found = (fact: Fact | undefined, phase?: string): Finding | undefined =>
    fact && { branch, fact, ...(phase !== undefined && { phase }) };
  if (what.kind === 'did') return found(factOfState.get(what.state.split(' ')[0] ?? ''));
  if (what.kind === 'decided-alone') return found(factOfState.get(what.decision));
  if (!('message' in what)) return undefined;
  const [phase = '', response] = what.message.split(': ');
  const [request, done] = factsOfPhase.get(phase) ?? [];
  if (what.kind === 'no-response' && what.outcome === 'failure')
    return request === 'asked' ? found('unreached') : undefined;
  if (response === undefined) return found(request, phase);
  if (phase === 'decided alone') return found(factOfState.get(response));
  if (response === 'done') return found(done, phase);
  if (response === `refused ${committedAloneCode}`) return found('worked');
  if (!response.startsWith('refused') || request === 'undo-asked') return undefined;
  // A branch that refuses a decision to commit has aborted alone.
  return found(request === 'asked' ? 'refused' : request && 'undone', phase);
}

/** The facts count as a set, because a paused process reports its facts after later ones. Only a repair has an order. */
function stateOf(
  branch: number,
  findings: readonly Finding[],
  events: readonly ProtocolEvent[],
): EffectState {
  const own = findings.filter((one) => one.branch === branch);
  const has = (wanted: Fact): boolean => own.some(({ fact }) => fact === wanted);
  // Branches are applied one after the other, and each only after the success of the branch before it.
  const isPassed = findings.some((one) => one.branch > branch && one.phase === 'apply');
  const hasWorked = has('worked') || isPassed;
  const repair = own.findLast(({ phase }) => phase === 'redo' || phase === 'undo')?.fact;
  if (repair === 'worked') return 'moved';
  if (repair !== undefined && repair !== 'undone') return 'unknown';
  if (hasWorked) return has('undone') ? 'returned' : has('undo-asked') ? 'unknown' : 'moved';
  if (has('held') && has('undone')) return 'cancelled';
  if (has('held')) return has('commit-asked') || has('undo-asked') ? 'unknown' : 'held';
  if (has('refused')) return 'untouched';
  const isAsked = has('asked') && !has('unreached');
  // A coordinator that cancels a branch without having asked it does not know what an earlier coordinator has sent.
  const isSkipped = isBehindRefusal(branch, findings) || (isWhole(events) && !has('undo-asked'));
  if (!isAsked && isSkipped) return 'untouched';
  return has('undone') ? 'cancelled' : 'unknown';
}

function isBehindRefusal(branch: number, findings: readonly Finding[]): boolean {
  return findings.some(
    (refusal) =>
      refusal.branch < branch &&
      refusal.fact === 'refused' &&
      refusal.phase === 'apply' &&
      // A branch also refuses a late copy of a request that it has executed and compensated.
      !findings.some((one) => one.branch === refusal.branch && one.fact === 'undone'),
  );
}

/** True if one process has recorded an aborted transaction from its start to its end, and so each request to a branch. */
function isWhole(events: readonly ProtocolEvent[]): boolean {
  const end = events.find(({ what }) => what.kind === 'ended' && what.outcome !== 'committed');
  const own = events.filter(({ process }) => process === end?.process).map(({ what }) => what);
  return (
    own.some((what) => what.kind === 'began' || (what.kind === 'received' && what.message === 'execute')) &&
    !own.some(({ kind }) => kind === 'took-over') &&
    !events.some(
      ({ what }) => what.kind === 'received' && factsOfPhase.has(what.message) && what.from !== end?.process,
    )
  );
}

/** In one local transaction, the work of a branch is only as durable as the commit of the transaction. */
function localStateOf(
  branch: number,
  findings: readonly Finding[],
  events: readonly ProtocolEvent[],
): EffectState {
  const records = events.flatMap(({ what }) => (what.kind === 'logged' ? what.record : []));
  if (records.includes('commit')) return 'moved';
  if (records.length === 0) return 'unknown';
  return findings.some((one) => one.branch === branch && one.fact === 'worked') ? 'cancelled' : 'untouched';
}
