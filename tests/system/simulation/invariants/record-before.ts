import type { CommitProtocolName } from '#protocols/commit/catalogue.js';
import type { LogRecord } from '#protocols/commit/messages.js';
import type { Phase } from '#protocols/commit/phases.js';

/**
 * Record that must be on disk before a message is sent, because the message depends on it.
 *
 * @param hasRefused whether a branch has durably refused: after a crash, it refuses again
 */
export function recordBefore(
  protocol: Exclude<CommitProtocolName, 'none'>,
  phase: Phase,
  hasRefused: boolean,
): LogRecord['kind'] | undefined {
  switch (phase) {
    case 'apply':
    case 'can-commit':
      return 'begin';
    case 'cancel':
      return protocol === 'saga' || !hasRefused ? 'abort' : undefined;
    case 'confirm':
    case 'commit':
      return 'commit';
    case 'pre-commit':
    case 'do-commit':
      return 'pre-commit';
    case 'abort':
      // Participants of 3PC also decide without a record.
      return protocol === '3pc' || hasRefused ? undefined : 'abort';
    case 'try':
    case 'prepare':
      return undefined;
  }
}
