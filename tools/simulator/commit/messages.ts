import type { Outcome } from '#protocols/commit/messages.js';
import type { Phase, AbortCode } from '#protocols/commit/phases.js';

/** Messages of one order. The customer sends it again if the outcome stays unknown. */
export type CommitMessage =
  | { readonly kind: 'order' }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  | { readonly kind: 'request'; readonly phase: Phase; readonly code: AbortCode }
  | { readonly kind: 'done'; readonly phase: Phase }
  | { readonly kind: 'refused'; readonly phase: Phase; readonly code: AbortCode }
  | { readonly kind: 'decided-alone'; readonly outcome: 'committed' | 'aborted' };

/** The name of a message in a diagram. */
export function nameOfCommitMessage(message: CommitMessage): string {
  switch (message.kind) {
    case 'order':
      return 'order';
    case 'outcome':
      return message.outcome.outcome;
    case 'request':
      return message.phase;
    case 'done':
      return `${message.phase}: done`;
    case 'refused':
      return `${message.phase}: refused`;
    case 'decided-alone':
      return `${message.outcome} alone`;
  }
}
