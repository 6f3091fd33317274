import { outcomeOfCode } from '#protocols/trace/customer.js';
import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';
import { pictureOf, type Picture, type StepRow } from '../theatre/picture.js';
import type { DotOutcome } from './traffic-dots.js';

/** A recorded step of an order, with its time in the replay. */
export interface ReplayedStep {
  readonly row: StepRow;
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: DotOutcome;
  /** Equal for an event inside of one process. */
  readonly from: string;
  readonly to: string;
  /** Time in the shop since the first step. */
  readonly realMs: number;
}

export interface Replay {
  readonly picture: Picture;
  readonly steps: readonly ReplayedStep[];
  readonly lengthMs: number;
}

export const timesSlower = 50;

/** Shorter times could not be seen, and longer ones would be boring. */
const hop = { minMs: 700, maxMs: 1_600 };
const betweenSteps = { minMs: 220, maxMs: 1_000 };
const eventMs = 500;

/** Plans the replay of an order. No process sends before it has received what it responds to. */
export function planReplay(events: readonly ProtocolEvent[]): Replay {
  const picture = pictureOf(events);
  const readyMs = new Map<string, number>();
  const steps: ReplayedStep[] = [];
  for (const row of picture.steps) {
    const { from, to, atUs, flightMs } = describe(row);
    const before = steps.at(-1);
    const realMs = (atUs - picture.startUs) / 1_000;
    const gapMs = clamp((realMs - (before?.realMs ?? 0)) * timesSlower, betweenSteps);
    const startMs = Math.max(before === undefined ? 0 : before.startMs + gapMs, readyMs.get(from) ?? 0);
    const endMs = startMs + (from === to ? eventMs : clamp(flightMs * timesSlower, hop));
    readyMs.set(to, Math.max(readyMs.get(to) ?? 0, endMs));
    steps.push({ row, startMs, endMs, outcome: outcomeOf(row), from, to, realMs });
  }
  return { picture, steps, lengthMs: Math.max(0, ...steps.map(({ endMs }) => endMs)) };
}

function describe({ arrow, entry, atUs }: StepRow): {
  readonly from: string;
  readonly to: string;
  readonly atUs: number;
  readonly flightMs: number;
} {
  // A slow message has one row for each end. It moves in the first one.
  if (arrow !== undefined && arrow.ending !== 'arrives') {
    const { from, to, sentAtUs, receivedAtUs = Infinity } = arrow.message;
    return { from, to, atUs: sentAtUs, flightMs: (receivedAtUs - sentAtUs) / 1_000 };
  }
  const process = entry.step.kind === 'local' ? entry.step.event.process : entry.step.message.to;
  return { from: process, to: process, atUs, flightMs: 0 };
}

function outcomeOf({ arrow, mark }: StepRow): DotOutcome {
  if (arrow?.ending === 'lost' || arrow?.ending === 'broken' || mark === 'timeout') return 'timeout';
  // A response is its request and a code, such as `prepare: refused out-of-stock`.
  const isRefused = outcomeOfCode(arrow?.message.text.split(': ')[1] ?? '') === 'failure';
  return isRefused || mark === 'failure' ? 'failure' : 'success';
}

function clamp(ms: number, { minMs, maxMs }: { readonly minMs: number; readonly maxMs: number }): number {
  return Math.min(maxMs, Math.max(minMs, ms));
}
