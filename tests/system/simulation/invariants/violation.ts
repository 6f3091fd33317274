/** Invariants that are checked after every change, and on all data at the end. */
export type Invariant =
  | 'money and stock are conserved'
  | 'a branch has one effect'
  | 'what has ended stays ended'
  | 'a cancel is remembered'
  | 'all branches or none'
  | 'only committed work is visible'
  | 'steps run and are undone in order'
  | 'a message is sent after its record'
  | 'a decision needs every vote'
  | 'one decision'
  | 'only the leader decides'
  | 'an old term is refused'
  | 'a rejection has a reason'
  | 'an answer waits for every branch'
  | 'an outcome stays'
  | 'a key pays once'
  | 'a promise of no effect is true'
  | 'a divergence is known'
  | 'a repair ends with one outcome'
  | 'every order ends'
  | 'nothing stays locked or reserved'
  | 'the protocol goes on';

/** Thrown when an invariant is violated. */
export class Violation extends Error {
  constructor(
    readonly invariant: Invariant,
    what: string,
  ) {
    super(`${invariant}: ${what}`);
  }
}
