import type { ProtocolEvent } from '#protocols/trace/protocol-event.js';

import type { Verdict } from '#client/control-client.js';
import type { PlacedOrder } from '#client/customer-session.js';
import type { Hold } from '#protocols/trace/measure.js';
import { formatMoney } from './money.js';
import { namesOrder } from './names-order.js';
import { sumsOfMoney } from './warning-text.js';

/** A line for each invariant, and a summary. */
export function listInvariants({ ok, laws }: Verdict, hasFailingHandler = false): string[] {
  const lines = laws
    .map(withEuros)
    .map((invariant) =>
      invariant.ok
        ? `✓ ${invariant.name}  ${shown(invariant.actual)}`
        : `✗ ${invariant.name}  ${describeViolation(invariant)}`,
    );
  const broken = laws.filter(({ ok: holds }) => !holds).length;
  const holds = hasFailingHandler
    ? 'No invariant is violated, but a handler keeps failing.'
    : 'All invariants hold.';
  return [...lines, '', ok ? holds : `${broken} of ${laws.length} invariants are violated.`];
}

/** The shop reports its sums of money in minor units. */
function withEuros(invariant: Verdict['laws'][number]): Verdict['laws'][number] {
  const [expected, actual] = [Number(invariant.expected), Number(invariant.actual)];
  // A larger sum would lose its last cents as a number of euros.
  const isExact = [expected, actual].every((minor) => Number.isInteger(minor) && Math.abs(minor) < 1e15);
  return sumsOfMoney.includes(invariant.name) && isExact
    ? { ...invariant, expected: formatMoney(expected), actual: formatMoney(actual) }
    : invariant;
}

/**
 * One line if all invariants hold, else a line for each violated one.
 *
 * @param hasFailingHandler true if a handler fails, which the invariants alone would hide
 */
export function summarizeInvariants({ ok, laws }: Verdict, hasFailingHandler = false): string[] {
  if (ok && hasFailingHandler) return ['! no invariant is violated, but a handler fails'];
  if (ok) return [`✓ all ${laws.length} invariants hold`];
  return laws
    .filter((invariant) => !invariant.ok)
    .map((invariant) => `✗ ${invariant.name}: ${describeViolation(invariant)}`);
}

/** Like `summarizeInvariants`, but beside one transaction. It only counts the invariants that name other transactions. */
export function summarizeInvariantsOf(
  gid: string | undefined,
  { ok, laws }: Verdict,
  hasFailingHandler = false,
): string[] {
  const ofOthers = laws.filter(
    (invariant) =>
      !invariant.ok &&
      invariant.gids !== undefined &&
      // The list of transactions has a limit.
      invariant.gids.length >= (invariant.orders ?? 0) &&
      (gid === undefined || !namesOrder(invariant, gid)),
  );
  const own = laws.filter((invariant) => !ofOthers.includes(invariant));
  const count = ofOthers.length === 1 ? '1 invariant' : `${ofOthers.length} invariants`;
  return [
    ...summarizeInvariants({ ok, laws: own }, hasFailingHandler),
    ...(ofOthers.length > 0 ? [`! other transactions break ${count}; the command verify names them`] : []),
  ];
}

/** The conclusion about money and stock after a lab. */
export function describeInvariants({ laws }: Pick<Verdict, 'laws'>): string {
  if (laws.length === 0) return 'The invariants could not be checked: the shop does not respond.';
  const violated = laws.filter(({ ok }) => !ok);
  if (violated.length === 0) return `All ${laws.length} invariants hold.`;
  const details = violated.map((invariant) => `  ${invariant.name}: ${describeViolation(invariant)}`);
  return [`${violated.length} of ${laws.length} invariants are violated:`, ...details].join('\n');
}

function describeViolation({ expected, actual, orders }: Verdict['laws'][number]): string {
  const affected =
    orders === undefined ? '' : ` (affects ${whole(orders)} ${orders === 1 ? 'order' : 'orders'})`;
  return `expected ${shown(expected)}, found ${shown(actual)}${affected}`;
}

/** The outcome of the order, and the time until its client knew it. */
export function describeOrder({ outcome, id, code, detail, latencyMs, pendingAfterMs }: PlacedOrder): string {
  const reason = code === undefined ? '' : ` (${detail === undefined ? code : `${code}, ${detail}`})`;
  const time =
    pendingAfterMs === undefined
      ? `the client waited ${whole(latencyMs)} ms`
      : `after ${whole(latencyMs)} ms, with the response PENDING after ${whole(pendingAfterMs)} ms`;
  return `${outcome}${reason}  ${id ?? ''}  ${time}`;
}

export function describeHolds(holds: readonly Hold[]): string {
  if (holds.length === 0) return 'no branch waited for a decision';
  const parts = holds.map(
    ({ service, ms, end }) => `${service} ${whole(ms)} ms until ${end ?? 'now, still in doubt'}`,
  );
  return `waited for the decision: ${parts.join(', ')}`;
}

/** The next step if the branches have diverged. */
export function describeDivergence(gid: string | undefined, events: readonly ProtocolEvent[]): string[] {
  if (gid === undefined || !events.some(({ what }) => what.kind === 'diverged')) return [];
  return [`its branches have diverged: \`npx tristate transaction repair ${gid}\` gives them one outcome`];
}

/** Processes whose events may be missing in the diagram. */
export function describeMissing(names: readonly string[]): string[] {
  return names.length === 0 ? [] : [`no events received from: ${names.join(', ')}`];
}

export function whole(ms: number): string {
  return Math.round(ms).toLocaleString('en-US');
}

function shown(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}
