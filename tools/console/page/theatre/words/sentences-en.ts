import { hasJumped, type Sentences } from './words.js';

const numbers = ['No', 'One', 'Two', 'Three', 'Four', 'Five', 'Six', 'Seven', 'Eight', 'Nine'];

const vote = (from: string, to: string): string =>
  `${from} requests the vote of ${to}: can its branch commit?`;
const commit = (from: string, to: string): string => `${from} sends its decision to ${to}: commit.`;

export const english: Sentences = {
  customer: {
    asks: {
      order: (to) => `The customer sends an order to ${to}, and waits.`,
      retry: (to) =>
        `The customer sends the order again, to ${to}. It has the same key, so it cannot be charged twice.`,
      'look-up': (to) => `The customer asks ${to} what has become of the order.`,
    },
    response: (from, response) =>
      `${from} responds to the customer with HTTP ${response.replace(' ', ': the outcome is ')}.`,
    knows: {
      timeout:
        'This is a timeout: the order may have succeeded or failed, and the customer cannot tell which.',
      success: 'Now the customer knows that the first order has succeeded. There is no second order.',
      failure: 'Now the customer knows that the order has failed.',
    },
  },
  execute: (from, to) => `${from} sends the order to ${to}.`,
  outcome: (from, to, outcome) => `${from} reports the outcome to ${to}: ${outcome}.`,
  requests: {
    prepare: vote,
    'can-commit': vote,
    'pre-commit': (from, to) => `${from} reports to ${to} that all branches have voted yes.`,
    commit,
    'do-commit': commit,
    abort: (from, to) => `${from} sends its decision to ${to}: abort.`,
    try: (from, to) => `${from} requests a reservation from ${to}.`,
    confirm: (from, to) => `${from} confirms the reservation of ${to}.`,
    release: (from, to) => `${from} cancels the reservation of ${to}.`,
    apply: (from, to) => `${from} sends ${to} its part of the order.`,
    undo: (from, to) => `${from} requests compensation from ${to}.`,
    redo: (from, to) => `${from} sends ${to} its part again, after a repair.`,
  },
  attempt: (number) => `This is attempt ${number}.`,
  votesYes: (from) => `${from} votes yes.`,
  votesNo: (from, code) => `${from} votes no: ${code}.`,
  done: (from, phase) => `${from} responds: ${phase} is done.`,
  refused: (from, phase, code) => `${from} rejects ${phase}: ${code}.`,
  inDoubt: (from, to) => `The branch of ${from} is in doubt. It requests the decision from ${to}.`,
  oldTerm: (from, to) => `${from} rejects the message. Its coordinator has a newer term than ${to}.`,
  reportsAlone: (from, to, decision) => `${from} reports to ${to} that it has decided alone: ${decision}.`,
  other: (from, to, text) => `${from} sends to ${to}: ${text}.`,
  noReceipt: 'No receipt is recorded, so the message may be lost.',
  inFlight: 'The message is still in flight.',
  late: (message, from, to, ms) => `The message of ${from} arrives at ${to} after ${ms}: ${message}.`,
  again: (message, to) => `The same message arrives at ${to} again: ${message}.`,
  logged: {
    begin: (process) => `${process} logs the beginning of the transaction.`,
    'pre-commit': () => 'The log has a new record: all branches have voted yes.',
    commit: () => 'The decision is on disk: commit. From now on it is final.',
    abort: () => 'The decision is on disk: abort. From now on it is final.',
    diverged: () => 'The log has a new record: the branches have different outcomes.',
    end: (process) => `All branches have the decision. ${process} closes the transaction in its log.`,
  },
  localCommit: 'The database commits the transaction: all changes, at once.',
  localAbort: 'The database rolls the transaction back: none of its changes remains.',
  states: {
    prepared: (process) =>
      `The changes of ${process} are on disk. Its rows stay locked until it has the decision.`,
    'pre-committed': (process) => `${process} can now commit without the coordinator.`,
    committed: (process) => `${process} commits its branch, and its locks end.`,
    aborted: (process) => `${process} aborts its branch, and its locks end.`,
    tried: (process) => `${process} has reserved its part. No row stays locked.`,
    confirmed: (process) => `${process} turns its reservation into the final change.`,
    applied: (process) => `${process} commits its change at once. Other transactions can read it already.`,
    cancelled: (process) => `Nothing of this order remains at ${process}.`,
  },
  refusedState: (process, code) => `${process} cannot do its part: ${code}.`,
  inBatch: (branches) => `The same statement changes ${branches} orders.`,
  inside: (service, state) => `The transaction contains the change of ${service}: ${state}.`,
  began: {
    local: 'One local transaction contains the whole order.',
    'best-effort': 'One local transaction follows the other. No protocol connects them.',
  },
  noResponse: (from, message) => `Timeout: ${from} has not responded. The outcome of ${message} is unknown.`,
  unreached: (from, message) => `Failure: ${message} did not reach ${from}, so nothing was done there.`,
  turnedAway: (process, message, from, code) => `${process} rejects ${message} from ${from}: ${code}.`,
  threw: (process, message) =>
    `The handler of ${process} throws an error in ${message}. Its work is rolled back, and it sends no response.`,
  faults: {
    crash: (process, when) => `${process} crashes ${when}.`,
    pause: (process, when) => `${process} pauses ${when}. For other processes, a pause looks like a crash.`,
    delay: (process, when) => `${process} becomes slow ${when}.`,
    error: (process, when) => `${process} has an error ${when}.`,
    'drop-request': (process, _when, step) => `The message ${step} is lost at ${process}.`,
    'drop-reply': (process, _when, step) =>
      `The response of ${process} to ${step} is lost. Its work is done.`,
    duplicate: (process, _when, step) => `${process} sends the message ${step} twice.`,
  },
  moments: {
    'before-receive': (step) => `before it receives ${step}`,
    'before-log': (step) => `before the log write of ${step}`,
    'after-log': (step) => `after the log write of ${step}`,
    'before-send': (step) => `before it sends ${step}`,
    'after-receive': (step) => `after the receipt of ${step}`,
    'before-reply': (step) => `before it responds to ${step}`,
  },
  crashAfterDecision: (process, decision) =>
    `The decision is on disk: ${decision}. ${process} crashes before it sends the decision.`,
  crashed: (process) => `${process} has crashed.`,
  restarted: (process) => `${process} runs again.`,
  tookOver: (process, term) =>
    `${process} takes over in term ${term}${hasJumped(term) ? ' (terms jump by a million with each new primary)' : ''}.`,
  foundDecision: (decision) => `The log has the decision: ${decision}.`,
  foundNone: 'The log has no decision.',
  decidedAlone: (process, decision) =>
    `${process} stops waiting, and decides without the coordinator: ${decision}.`,
  diverged: 'The branches have different outcomes. An operator must repair them.',
  ended: (outcome) => `The outcome is final: ${outcome}.`,
  held: (count, isLocked) => {
    const number = numbers[count] ?? String(count);
    if (count === 1) return `One branch keeps its ${isLocked ? 'locks' : 'reservation'}.`;
    return `${number} branches keep their ${isLocked ? 'locks' : 'reservations'}.`;
  },
  repeated: (times) => `This happens ${times} times.`,
  space: ' ',
};
