import { Acceptor } from '#protocols/consensus/paxos/acceptor.js';
import type { Accepted, PaxosMessage } from '#protocols/consensus/paxos/messages.js';
import { noOperation, Proposer } from '#protocols/consensus/paxos/proposer.js';

/**
 * Steps of the derivation of Paxos, and known bugs ("Paxos Made Simple", 2.2). Each lacks one rule, and a scenario shows the
 * result.
 */

/** P1 alone: an acceptor accepts the first proposal that it receives, and no other. */
export class FirstOnlyAcceptor extends Acceptor {
  protected override accept(from: string, proposal: Accepted): ReturnType<Acceptor['accept']> {
    return this.accepted.has(proposal.slot) ? [] : super.accept(from, proposal);
  }
}

/** P2a, enforced by the acceptors: further proposals need the value that the acceptor has accepted. */
export class SameValueAcceptor extends Acceptor {
  protected override accept(from: string, proposal: Accepted): ReturnType<Acceptor['accept']> {
    const { value = proposal.value } = this.accepted.get(proposal.slot) ?? {};
    return value === proposal.value ? super.accept(from, proposal) : [];
  }
}

/** Responds also to a Prepare with a lower number than its promise. That is safe, and costs messages. */
export class TalkativeAcceptor extends Acceptor {
  protected override prepare(
    from: string,
    message: Extract<PaxosMessage, { readonly kind: 'prepare' }>,
  ): ReturnType<Acceptor['prepare']> {
    if (message.number >= this.promised) return super.prepare(from, message);
    const accepted = [...this.accepted.values()];
    return [{ kind: 'send', to: from, message: { kind: 'promise', number: message.number, accepted } }];
  }
}

/** Sends Accept without Prepare, so that it cannot learn of earlier values. */
export class OnePhaseProposer extends Proposer {
  protected override prepare(): ReturnType<Proposer['prepare']> {
    return [...super.prepare().filter(({ kind }) => kind === 'persist'), ...this.finishPrepare()];
  }
}

/** Counts a promise for an earlier number (the bug MyPaxos #18). */
export class LatePromiseProposer extends Proposer {
  protected override receivePromise(
    from: string,
    promise: Extract<PaxosMessage, { readonly kind: 'promise' }>,
  ): ReturnType<Proposer['receivePromise']> {
    return super.receivePromise(from, { ...promise, number: this.number });
  }
}

/**
 * Reads by a majority, and returns the value that it finds, although a minority may have accepted it (the bug
 * scylladb #6299). A correct read proposes this value, and returns it once it is chosen.
 */
export class HastyReader extends Proposer {
  protected override finishPrepare(): ReturnType<Proposer['finishPrepare']> {
    if (this.waiting.some((value) => value !== noOperation)) return super.finishPrepare();
    const found = [...this.promises.values()].flat().toSorted((one, other) => other.number - one.number);
    const { number } = this;
    this.endAttempt();
    return [
      { kind: 'cancel', timer: 'retry' },
      { kind: 'consensus', step: 'read', slot: 1, number, value: found[0]?.value ?? 'nothing' },
    ];
  }
}
