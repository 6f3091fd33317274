import { useEffect } from 'preact/hooks';
import { computed, effect, signal, useSignal } from '@preact/signals';
import type { Invariants } from '#contract/console/shop.js';
import { namesOrder } from '#rendering/names-order.js';
import { ApiError, call } from './api.js';
import { inChinese } from '#rendering/chinese-invariants.js';
import { isExported } from './exported.js';
import { language, timeOfDay, translations } from './language.js';
import { activeRun, faults, isConnected, shop } from './live.js';
import { describeProblem } from './problem-texts.js';

type InvariantResults = Invariants['laws'];

const texts = translations(
  {
    hold: (number: number) => `All ${number} invariants hold: money and stock add up`,
    broken: (name: string) => `Broken invariant: ${name}`,
    elsewhere: 'no invariant reports this order',
    held: (number: number, time: string) => `At ${time}, all ${number} invariants held`,
    wasBroken: (name: string, time: string) => `At ${time}, an invariant was broken: ${name}`,
  },
  {
    hold: (number: number) => `全部 ${number} 条不变量成立：钱和库存相符`,
    broken: (name: string) => `不变量被破坏：${name}`,
    elsewhere: '没有不变量指出这个订单有问题',
    held: (number: number, time: string) => `${time} 核对时，${number} 条不变量都成立`,
    wasBroken: (name: string, time: string) => `${time} 核对时，有不变量被破坏：${name}`,
  },
);

/** The page does not see every order and fault, so a check also grows old by itself. */
const maxCheckAgeMs = 30_000;

/** Counts the events that may break an invariant: a new fault or run, another stage, a lost connection. */
const changes = signal(0);
const circumstances = computed(() => `${shop.value?.stage} ${isConnected.value} ${activeRun.value?.id}`);
let known = new Set<string>();
effect(() => {
  const present = [circumstances.value, ...faults.value.map(({ id }) => id)];
  if (present.some((one) => !known.has(one))) changes.value = changes.peek() + 1;
  known = new Set(present);
});

interface Check {
  readonly subject: string | undefined;
  readonly changes: number;
  readonly atMs: number;
  /** The code of the problem if the shop did not check the invariants. Absent while it checks them. */
  readonly found?: InvariantResults | string;
  readonly isOld?: true;
}

export interface CheckResult {
  /**
   * `past`: the shop may have changed since the check, so the text gives its time. `elsewhere`: an invariant is broken,
   * but names none of the orders in question.
   */
  readonly state: 'hold' | 'broken' | 'elsewhere' | 'past' | 'unchecked';
  readonly text: string;
  readonly count: number;
  /** The orders that break the invariant of `text`, the latest first. */
  readonly gids: readonly string[];
}

interface InvariantCheck {
  readonly run: () => void;
  readonly isChecking: boolean;
  readonly result: CheckResult | undefined;
}

/**
 * Checks that money and stock add up.
 *
 * @param subject what the check is about; another subject drops the result
 * @param gids the orders beside which the result appears; it then omits the invariants that name none of them
 */
export function useInvariantCheck(subject?: string, gids?: readonly string[]): InvariantCheck {
  const latest = useSignal<Check | undefined>(undefined);
  const check = latest.value?.subject === subject ? latest.value : undefined;
  useEffect(() => {
    if (check?.found === undefined || check.isOld || isExported) return undefined;
    const timer = setTimeout(() => (latest.value = { ...check, isOld: true }), maxCheckAgeMs);
    return () => clearTimeout(timer);
  }, [check]);
  const run = async (): Promise<void> => {
    const started = (latest.value = { subject, changes: changes.peek(), atMs: Date.now() });
    const found = await readInvariants();
    if (latest.peek() === started) latest.value = { ...started, found };
  };
  return {
    run: () => void run(),
    isChecking: check !== undefined && check.found === undefined,
    result: check && resultOf(check, gids),
  };
}

async function readInvariants(): Promise<InvariantResults | string> {
  try {
    return (await call<Invariants>('GET', '/api/shop/invariants')).laws;
  } catch (error) {
    return error instanceof ApiError ? error.code : 'console-unavailable';
  }
}

function resultOf(check: Check, shownGids: readonly string[] | undefined): CheckResult | undefined {
  const { found, atMs, isOld, changes: changesBefore } = check;
  const t = texts();
  if (found === undefined) return undefined;
  if (typeof found === 'string')
    return { state: 'unchecked', text: describeProblem(found), count: 0, gids: [] };
  const [count, time] = [found.length, timeOfDay(atMs)];
  const violated = found.flatMap((invariant) => {
    const gids = shownGids?.filter((gid) => namesOrder(invariant, gid));
    return invariant.ok || gids?.length === 0 ? [] : { ...invariant, gids: gids ?? invariant.gids };
  });
  if (violated.length === 0 && found.some(({ ok }) => !ok))
    return { state: 'elsewhere', text: t.elsewhere, count, gids: [] };
  const first = violated.find(({ gids }) => gids !== undefined) ?? violated[0];
  const [[broken], gids] = [brokenOf(first ? [first] : []), [...(first?.gids ?? [])].sort().reverse()];
  if (isOld || (changes.value !== changesBefore && !isExported))
    return {
      state: 'past',
      text: broken === undefined ? t.held(count, time) : t.wasBroken(broken, time),
      count,
      gids,
    };
  return broken === undefined
    ? { state: 'hold', text: t.hold(count), count, gids }
    : { state: 'broken', text: t.broken(broken), count, gids };
}

/** Names of the broken invariants. */
export function brokenOf(results: InvariantResults): string[] {
  return results.flatMap(({ ok, name }) => (ok ? [] : [language.value === 'zh' ? inChinese(name) : name]));
}
