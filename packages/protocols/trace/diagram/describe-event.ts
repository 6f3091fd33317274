import { assertNever } from '../../assert.js';
import type { ConsensusStep, What } from '../protocol-event.js';
import type { Style } from './diagram-row.js';
import { diagramWords, type DiagramWords } from './diagram-words.js';

export interface Description {
  readonly symbol: string;
  readonly text: string;
  readonly style: Style;
}

/**
 * Symbol and text of an event in the lane of its process.
 *
 * @param serviceOf returns the service of a branch, if the events name it
 */
export function describeEvent(
  what: What,
  words: DiagramWords = diagramWords.en,
  serviceOf: (branch: number) => string | undefined = () => undefined,
): Description {
  switch (what.kind) {
    case 'sent':
    case 'received':
      return { symbol: '↻', text: what.message, style: 'plain' };
    case 'logged':
      return {
        symbol: '▪',
        text: `${words.logged(what.record)}${what.forced ? '!' : ''}`,
        style: what.forced ? 'strong' : 'plain',
      };
    case 'did':
      return {
        symbol: '●',
        text:
          [what.service, what.action, what.state].filter((part) => part !== undefined).join(': ') +
          (what.setSize === undefined ? '' : words.batch(what.setSize)),
        style: 'good',
      };
    case 'began':
      return { symbol: '▷', text: words.began[what.protocol], style: 'strong' };
    case 'no-response':
      return { symbol: what.outcome === 'timeout' ? '?' : '✗', text: words.noResponse(what), style: 'bad' };
    case 'turned-away':
      return { symbol: '⊘', text: words.turnedAway(what), style: 'bad' };
    case 'threw':
      return { symbol: '✗', text: words.threw(what.message), style: 'bad' };
    case 'fault':
      return { symbol: what.action === 'crash' ? '☠' : '↯', text: words.fault(what), style: 'bad' };
    case 'took-over':
      return { symbol: '▲', text: words.tookOver(what), style: 'strong' };
    case 'decided-alone':
      return { symbol: '◆', text: words.decidedAlone[what.decision], style: 'strong' };
    case 'consensus':
      return describeConsensus(what);
    case 'diverged': {
      const services = what.branches.map((branch) => serviceOf(branch) ?? words.branch(branch));
      return { symbol: '≠', text: words.diverged(services.join(', ')), style: 'bad' };
    }
    case 'ended':
      return { symbol: '■', text: words.ended(what.outcome), style: 'strong' };
    case 'crashed':
      return { symbol: '☠', text: words.crashed, style: 'bad' };
    case 'restarted':
      return { symbol: '○', text: words.restarted, style: 'good' };
    case 'knows':
      return {
        symbol: what.outcome === 'timeout' ? '?' : '●',
        text: words.knowledge[what.outcome],
        style: 'strong',
      };
    default:
      return assertNever(what);
  }
}

function describeConsensus({ step, number, value }: ConsensusStep): Description {
  const isDecision = step === 'chosen' || step === 'elected' || step === 'committed';
  const parts = [step, step === 'learned' || step === 'read' ? '' : String(number), value];
  const text = parts.filter((part) => part !== '').join(' ');
  return { symbol: isDecision ? '★' : '●', text, style: isDecision ? 'strong' : 'good' };
}
