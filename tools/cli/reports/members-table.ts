import { describeVersion } from '#contract/canaries.js';
import type { ListedMember, ListedMembers } from '#contract/membership/listed-members.js';
import { alignColumns } from '#rendering/text-table.js';

const columns: readonly [title: string, of: (member: ListedMember) => string][] = [
  ['name', ({ name }) => name],
  [
    'state',
    ({ state, draining, ejected }) =>
      state + (draining ? ', draining' : '') + (ejected === true ? ', ejected' : ''),
  ],
  ['version', describeVersion],
  ['for', ({ sinceMs }) => describeDuration(sinceMs)],
  // A canary gets "-" here: its weight does not determine its share of the requests. The column `version` shows the
  // percentage that does.
  [
    'share',
    ({ weight, slowStartShare, canaryPercent }) =>
      canaryPercent === undefined ? `${Math.round(weight * slowStartShare)} %` : '-',
  ],
  ['φ', ({ phi }) => phi.toFixed(1)],
  ['missed', ({ missedBeats }) => String(missedBeats)],
  ['suspected by', ({ detectors: { periodic, phi } }) => suspectedBy(periodic, phi)],
  ['load', ({ load }) => `${Math.round(load * 100)} %`],
  ['in flight', ({ inFlight, overloaded }) => `${inFlight}${overloaded ? ', overloaded' : ''}`],
  ['loop lag', ({ eventLoopLagMs }) => `${eventLoopLagMs.toFixed(1)} ms`],
];

/** The view as a table, by name. @param missing the planned processes that the view lacks */
export function membersTable(
  { version, detector, settled, members }: ListedMembers,
  missing: readonly { readonly name: string }[] = [],
): string {
  // The names are in lower case, and loading the collation of `localeCompare` would slow down the command.
  const ordered = members.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const rows = [columns.map(([title]) => title), ...ordered.map((one) => columns.map(([, of]) => of(one)))];
  const lines = alignColumns(rows);
  const head = `view ${version}, failure detector ${detector}`;
  const young = settled
    ? []
    : ['! The control plane has just started. Its view changes after all members are known'];
  const absent = missing.map(({ name }) => `! ${name} should run, but sends no heartbeats`);
  return `${[head, ...young, ...absent, '', ...lines].join('\n')}\n`;
}

function suspectedBy(periodic: boolean, phi: boolean): string {
  const names = [...(periodic ? ['periodic'] : []), ...(phi ? ['φ'] : [])];
  return names.length === 0 ? '-' : names.join(', ');
}

export function describeDuration(ms: number): string {
  if (ms < 10_000) return `${(ms / 1_000).toFixed(1)} s`;
  const seconds = Math.round(ms / 1_000);
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
