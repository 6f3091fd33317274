import { assertNever } from '../../assert.js';
import type { ConsensusStep, What } from '../protocol-event.js';
import type { Style } from './diagram-row.js';
import { knowledge } from './describe-timeout.js';

export interface Description {
  readonly symbol: string;
  readonly text: string;
  readonly style: Style;
}

export const legend =
  '▪ log record (! forced)   ● branch   ↯ fault   ☠ crash   ✗ no receipt recorded   ┄ in flight   ▲ takeover   ■ end';

/** Symbol and text of an event in the lane of its process. */
export function describeEvent(what: What): Description {
  switch (what.kind) {
    case 'sent':
    case 'received':
      return { symbol: '↻', text: what.message, style: 'plain' };
    case 'logged':
      return {
        symbol: '▪',
        text: `log ${what.record}${what.forced ? '!' : ''}`,
        style: what.forced ? 'strong' : 'plain',
      };
    case 'did':
      return {
        symbol: '●',
        text:
          [what.service, what.action, what.state].filter((part) => part !== undefined).join(': ') +
          (what.setSize === undefined ? '' : `, batch of ${what.setSize}`),
        style: 'good',
      };
    case 'began':
      return {
        symbol: '▷',
        text: what.protocol === 'local' ? 'one local transaction' : 'one local transaction after the other',
        style: 'strong',
      };
    case 'no-response':
      return describeMissingResponse(what);
    case 'turned-away':
      return { symbol: '⊘', text: `rejects ${what.message} from ${what.from}: ${what.code}`, style: 'bad' };
    case 'fault':
      return what.action === 'crash'
        ? { symbol: '☠', text: `crash at ${what.point}`, style: 'bad' }
        : { symbol: '↯', text: `${what.action} at ${what.point}`, style: 'bad' };
    case 'took-over': {
      const found = what.records.length === 0 ? 'nothing' : what.records.join(', ');
      return { symbol: '▲', text: `takes over, term ${what.term}; the log has ${found}`, style: 'strong' };
    }
    case 'decided-alone':
      return {
        symbol: '◆',
        text: `${what.decision === 'committed' ? 'commits' : 'aborts'} by itself`,
        style: 'strong',
      };
    case 'consensus':
      return describeConsensus(what);
    case 'diverged':
      return {
        symbol: '≠',
        text: `diverged in branch ${what.branches.join(', ')}: ${what.detail}`,
        style: 'bad',
      };
    case 'ended':
      return { symbol: '■', text: `end: ${what.outcome}`, style: 'strong' };
    case 'crashed':
      return { symbol: '☠', text: 'ended', style: 'bad' };
    case 'restarted':
      return { symbol: '○', text: 'restarts', style: 'good' };
    case 'knows':
      return {
        symbol: what.outcome === 'timeout' ? '?' : '●',
        text: knowledge[what.outcome],
        style: 'strong',
      };
    default:
      return assertNever(what);
  }
}

function describeMissingResponse({
  outcome,
  from,
  message,
}: Extract<What, { kind: 'no-response' }>): Description {
  return outcome === 'timeout'
    ? {
        symbol: '?',
        text: `timeout: ${from} did not respond to ${message}, its outcome is unknown`,
        style: 'bad',
      }
    : { symbol: '✗', text: `failure: ${message} did not reach ${from}`, style: 'bad' };
}

function describeConsensus({ step, number, value }: ConsensusStep): Description {
  const isDecision = step === 'chosen' || step === 'elected' || step === 'committed';
  const parts = [step, step === 'learned' || step === 'read' ? '' : String(number), value];
  const text = parts.filter((part) => part !== '').join(' ');
  return { symbol: isDecision ? '★' : '●', text, style: isDecision ? 'strong' : 'good' };
}
