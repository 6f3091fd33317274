import type { ConsensusStep, ProtocolEvent } from '#protocols/trace/protocol-event.js';

/** What an observer of all processes sees. No process has this view. */
export interface PaxosOutcome {
  /** Values that a majority has accepted under one number, for each slot. Safe rules allow one. */
  readonly chosen: ReadonlyArray<{ readonly slot: number; readonly values: readonly string[] }>;
  /** All values that an acceptor has accepted. */
  readonly accepted: readonly string[];
  readonly learned: Readonly<Record<string, readonly string[]>>;
  /** Results of reads, in their order. */
  readonly reads: readonly string[];
  /** Numbers under which a proposer has asked the acceptors. */
  readonly numbers: number;
  readonly messages: number;
  readonly messagesToLearners: number;
  /** Messages of phase 2 under the first number, for each value. */
  readonly phase2Messages: Readonly<Record<string, number>>;
  /** Messages of phase 1 under the first number. */
  readonly phase1Messages: number;
}

export function observePaxos(events: readonly ProtocolEvent[], acceptors: number): PaxosOutcome {
  const steps = events.flatMap(({ process, what }) =>
    what.kind === 'consensus' ? [{ process, ...what }] : [],
  );
  const sent = events.flatMap(({ what }) => (what.kind === 'sent' ? [what] : []));
  const accepted = steps.filter(({ step }) => step === 'accepted');
  const learned: Record<string, string[]> = {};
  for (const { process, step, value } of steps) if (step === 'learned') (learned[process] ??= []).push(value);
  const numbers = new Set(
    sent.flatMap(({ message }) => /^(?:prepare|accept) (\d+)/.exec(message)?.[1] ?? []),
  );
  const phase2Messages: Record<string, number> = {};
  for (const { message } of sent) {
    const [, value] = /^accept(?:ed)? 1 (\S+)$/.exec(message) ?? [];
    if (value !== undefined) phase2Messages[value] = (phase2Messages[value] ?? 0) + 1;
  }
  return {
    chosen: chosenValues(accepted, acceptors),
    accepted: [...new Set(accepted.map(({ value }) => value))].sort(),
    learned,
    reads: steps.filter(({ step }) => step === 'read').map(({ value }) => value),
    numbers: numbers.size,
    messages: sent.length,
    messagesToLearners: sent.filter(({ to }) => to.startsWith('learner')).length,
    phase2Messages,
    phase1Messages: sent.filter(({ message }) => /^(?:prepare|promise) 1\b/.test(message)).length,
  };
}

function chosenValues(
  accepted: ReadonlyArray<ConsensusStep & { readonly process: string }>,
  acceptors: number,
): Array<{ slot: number; values: string[] }> {
  const processes = new Map<string, Set<string>>();
  const slots = new Map<number, Set<string>>();
  for (const { process, slot, number, value } of accepted) {
    const proposal = `${slot} ${number} ${value}`;
    const acceptedBy = (processes.get(proposal) ?? new Set()).add(process);
    processes.set(proposal, acceptedBy);
    if (acceptedBy.size > acceptors / 2) slots.set(slot, (slots.get(slot) ?? new Set()).add(value));
  }
  return [...slots]
    .map(([slot, values]) => ({ slot, values: [...values] }))
    .sort((one, other) => one.slot - other.slot);
}
