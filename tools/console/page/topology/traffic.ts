import { computed, effect, signal } from '@preact/signals';
import { parameter } from '../shell/address.js';
import { faults, frame, shop } from '../shell/live.js';
import { findSides } from './sides.js';
import { followLeaders, leadingRoleOf, recentTakeovers, type Leaders } from './takeovers.js';
import { addFrame, noTraffic, type TrafficCounts } from './traffic-counts.js';

/** Name of the process that an operator has chosen. It stays chosen while frames arrive. */
export const selectedName = computed(() => parameter('select'));

/** Traffic of the running stage since this screen was first opened. */
export const traffic = signal<TrafficCounts>(noTraffic);

const leaders = signal<Leaders>(new Map());
/** The recent takeovers whose winner still leads. */
export const takeovers = computed(() => {
  const { nodes = [], atMs = 0 } = frame.value ?? {};
  const leading = nodes.filter((node) => leadingRoleOf(node) !== undefined).map(({ name }) => name);
  return recentTakeovers(leaders.value, atMs).filter(({ name }) => leading.includes(name));
});

const stage = computed(() => shop.value?.stage);

export const sides = computed(() => findSides(frame.value?.nodes ?? [], faults.value));

/** Clears the call counts and the known leaders. Call this before showing live data or a recording of a different shop. */
export function forgetTraffic(): void {
  traffic.value = noTraffic;
  leaders.value = new Map();
}

effect(() => {
  void stage.value;
  forgetTraffic();
});

effect(() => {
  const latest = frame.value;
  if (latest === undefined || latest === traffic.peek().recent.at(-1)) return;
  traffic.value = addFrame(traffic.peek(), latest);
  leaders.value = followLeaders(leaders.peek(), latest);
});

/** Number of calls that one dot stands for. */
export const callsOfDot = signal(1);
