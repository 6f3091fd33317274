import { assertNever } from '#protocols/assert.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import { phases, type Phase } from '#protocols/commit/phases.js';
import type { ProtocolEvent, What } from '#protocols/trace/protocol-event.js';
import type { Message } from '#protocols/trace/causal-order.js';
import { customer } from '#protocols/trace/customer.js';
import { whatOf, type Picture, type StepRow } from './picture.js';
import type { Moment, Sentences } from './words/words.js';

/** State of the transaction before a step. */
interface Before {
  /** TCC reserves, the others lock. */
  readonly isTcc: boolean;
  readonly isLocal: boolean;
  /** A decision on disk that no message has carried yet. */
  readonly unsentDecision: string | undefined;
  /** Branches that wait for the decision after this step. */
  readonly held: number;
}

/** Describes a step in plain words. */
export function tellStep(picture: Picture, step: StepRow, words: Sentences): string {
  const before = stateBefore(picture, step);
  const sentences =
    step.entry.step.kind === 'local'
      ? tellEvent(step.entry.step.event, before, words)
      : tellMessage(step, step.entry.step, before, words);
  if (step.entry.times > 1) sentences.push(words.repeated(step.entry.times));
  return sentences.join(words.space);
}

function stateBefore({ rows, steps, bands }: Picture, step: StepRow): Before {
  const row = rows.indexOf(step);
  const earlier = steps.slice(0, step.number - 1);
  const decision = earlier.findLast(isDecision);
  const isSent = earlier.some(
    ({ number, arrow }) =>
      number > (decision?.number ?? 0) && arrow && ![arrow.message.from, arrow.message.to].includes(customer),
  );
  return {
    isTcc: steps.some(({ arrow }) => arrow?.message.text === 'try'),
    isLocal: steps.some((one) => whatOf(one)?.kind === 'began'),
    unsentDecision: decision === undefined || isSent ? undefined : recordOf(decision),
    held: bands.filter(({ fromRow, toRow = rows.length }) => fromRow <= row && toRow > row).length,
  };
}

function isDecision(step: StepRow): boolean {
  return /^(commit|abort)/.test(recordOf(step) ?? '');
}

function recordOf({ entry: { step } }: StepRow): string | undefined {
  return step.kind === 'local' && step.event.what.kind === 'logged' ? step.event.what.record : undefined;
}

function tellMessage(
  { arrow, atUs }: StepRow,
  step: { readonly kind: string; readonly message: Message; readonly again?: boolean },
  { isTcc, held }: Before,
  words: Sentences,
): string[] {
  const { from, to, sentAtUs } = step.message;
  const text = step.message.text.replace(/ #\d+$/, '');
  if (arrow?.ending === 'arrives') {
    if (step.again === true) return [words.again(text, to)];
    return [words.late(text, from, to, milliseconds(atUs - sentAtUs))];
  }
  const said = [tellText({ text, from, to }, isTcc, words)];
  const attempt = / #(\d+)$/.exec(step.message.text)?.[1];
  if (attempt !== undefined) said.push(words.attempt(Number(attempt)));
  if (arrow?.ending === 'leaves') said.push(words.inFlight);
  if (arrow?.ending === 'lost') {
    said.push(words.noReceipt);
    if (held > 0) said.push(words.held(held, !isTcc));
  }
  return said;
}

function tellText(
  { text, from, to }: { readonly text: string; readonly from: string; readonly to: string },
  isTcc: boolean,
  words: Sentences,
): string {
  if (from === customer) return words.customer.asks[text]?.(to) ?? words.other(from, to, text);
  if (to === customer) return words.customer.response(from, text);
  if (text === 'execute') return words.execute(from, to);
  if (text === 'redo') return words.requests.redo(from, to);
  if (isPhase(text)) return words.requests[text === 'cancel' ? (isTcc ? 'release' : 'undo') : text](from, to);
  const alone = /^(?:decided alone: )?(committed|aborted)(?: alone)?$/.exec(text)?.[1];
  if (alone === 'committed' || alone === 'aborted') return words.reportsAlone(from, to, alone);
  const [phase = '', answer = ''] = text.split(': ');
  if (phase === 'execute') return words.outcome(from, to, answer);
  if (answer === 'in doubt') return words.inDoubt(from, to);
  if (answer.endsWith('old-term')) return words.oldTerm(from, to);
  const isVote = phase === 'prepare' || phase === 'can-commit';
  if (answer === 'done') return isVote ? words.votesYes(from) : words.done(from, phase);
  if (!answer.startsWith('refused ')) return words.other(from, to, text);
  const code = answer.slice('refused '.length);
  return isVote ? words.votesNo(from, code) : words.refused(from, phase, code);
}

function isPhase(text: string): text is Phase {
  return (phases as readonly string[]).includes(text);
}

function tellEvent({ process, what }: ProtocolEvent, before: Before, words: Sentences): string[] {
  const { held, isTcc } = before;
  const waiting = held > 0 ? [words.held(held, !isTcc)] : [];
  switch (what.kind) {
    case 'sent':
    case 'received':
      return [words.other(process, process, what.message)];
    case 'logged':
      return [tellRecord(process, what.record, before, words)];
    case 'did':
      return [
        tellState(process, what, words),
        ...(what.setSize === undefined ? [] : [words.inBatch(what.setSize)]),
      ];
    case 'began':
      return [words.began[what.protocol]];
    case 'no-response':
      return [(what.outcome === 'timeout' ? words.noResponse : words.unreached)(what.from, what.message)];
    case 'turned-away':
      return [words.turnedAway(process, what.message, what.from, what.code)];
    case 'threw':
      return [words.threw(process, what.message)];
    case 'fault':
      return [tellFault(process, what, before, words), ...waiting];
    case 'took-over':
      return [words.tookOver(process, what.term), foundIn(what.records, words), ...waiting];
    case 'decided-alone':
      return [words.decidedAlone(process, what.decision)];
    case 'consensus':
      return [words.other(process, process, `${what.step} ${what.value}`)];
    case 'diverged':
      return [words.diverged];
    case 'ended':
      return [words.ended(withColon(what.outcome))];
    case 'crashed':
      return [words.crashed(process), ...waiting];
    case 'restarted':
      return [words.restarted(process)];
    case 'knows':
      return [words.customer.knows[what.outcome]];
    default:
      return assertNever(what);
  }
}

function tellRecord(process: string, record: string, { isLocal }: Before, words: Sentences): string {
  if (isLocal && record === 'commit') return words.localCommit;
  if (isLocal && record === 'abort') return words.localAbort;
  // The record of an abort can contain its code.
  const kind = record.replace(/ .*/, '');
  return Object.hasOwn(words.logged, kind)
    ? words.logged[kind as LogRecord['kind']](process)
    : words.other(process, process, record);
}

function tellState(process: string, what: Extract<What, { kind: 'did' }>, words: Sentences): string {
  const { state, service } = what;
  if (state.startsWith('refused '))
    return words.refusedState(service ?? process, state.slice('refused '.length));
  if (service !== undefined) return words.inside(service, state);
  return words.states[state]?.(process) ?? words.other(process, process, state);
}

function tellFault(
  process: string,
  { point, action }: Extract<What, { kind: 'fault' }>,
  { unsentDecision }: Before,
  words: Sentences,
): string {
  if (action === 'crash' && unsentDecision !== undefined)
    return words.crashAfterDecision(process, unsentDecision);
  const [, step = '', moment = ''] = point.split('.');
  const when = Object.hasOwn(words.moments, moment) ? words.moments[moment as Moment](step) : point;
  return words.faults[action](process, when, step);
}

function foundIn(records: readonly string[], words: Sentences): string {
  const decision = records.find((record) => /^(commit|abort)/.test(record));
  return decision === undefined ? words.foundNone : words.foundDecision(decision);
}

/** `aborted out-of-stock` becomes `aborted (out-of-stock)`. */
function withColon(outcome: string): string {
  return outcome.replace(/^(\w+) (.+)$/, '$1 ($2)');
}

function milliseconds(us: number): string {
  return us < 1_000_000 ? `${(us / 1_000).toFixed(1)} ms` : `${(us / 1_000_000).toFixed(1)} s`;
}
