import { activities, type Activity } from './availability-results.js';
import {
  type Ability,
  type Availability,
  type Cause,
  type CauseCode,
  type FailedShare,
  type Part,
  type ToldAvailability,
} from './availability.js';

type State = Ability | FailedShare | 'slow';
type Absence = Exclude<Part['state'], 'responding'>;

interface AvailabilityWords {
  readonly activities: Readonly<Record<Activity, string>>;
  readonly abilities: Readonly<Record<State, (activities: string) => string>>;
  /** An order without a confirmation has not always failed: it can be pending. */
  readonly noOrders: string;
  readonly stopped: (services: string) => string;
  readonly database: (cluster: string) => string;
  readonly reasons: Readonly<Record<CauseCode, (subjects: string, isPlural: boolean) => string>>;
  /** By the state of a missing part, or by a cause whose parts respond. */
  readonly advice: Readonly<Record<Absence | 'rejecting' | 'slow' | 'failing', (names: string) => string>>;
  readonly because: (statement: string, reasons: readonly string[]) => string;
  readonly although: (statement: string, reasons: readonly string[]) => string;
  readonly sentences: (sentences: readonly string[]) => string;
  readonly and: (items: readonly string[]) => string;
}

/** A sentence about the activities that share a state, before its reasons are added. */
interface Claim {
  readonly text: string;
  readonly told: readonly Activity[];
  readonly explain: AvailabilityWords['because'];
}

const english: AvailabilityWords = {
  activities: { orders: 'orders', pages: 'product reads', logIns: 'log-ins' },
  abilities: {
    no: (what) => `${what} fail`,
    most: (what) => `most ${what} fail`,
    some: (what) => `some ${what} fail`,
    partly: (what) => `some ${what} may fail`,
    unknown: (what) => `it is unknown whether ${what} work`,
    slow: (what) => `${what} are slow`,
    yes: (what) => `${what} work`,
  },
  noOrders: 'no order is confirmed',
  stopped: (services) => `requests to ${services} fail`,
  database: (cluster) => (cluster === '' ? 'the database' : `the ${cluster} database`),
  reasons: {
    down: (who, isPlural) => `${who} ${isPlural ? 'are' : 'is'} down`,
    silent: (who, isPlural) => `${who} ${isPlural ? 'do' : 'does'} not respond`,
    rejecting: (who, isPlural) => `${who} ${isPlural ? 'reject' : 'rejects'} requests to shed load`,
    slow: (who) => `most responses of ${who} are late`,
    failing: (who) => `requests fail at ${who}`,
    'no-primary': (who, isPlural) => `${who} ${isPlural ? 'have' : 'has'} no primary`,
    'no-promotion': (who) => `no replica of ${who} may replace the lost primary`,
    'no-replica': (who) => `no replica of ${who} can confirm a write`,
    'no-leader': (who) => `no ${who} has taken over yet`,
    'no-quorum': () => 'the store has no quorum to appoint a new primary',
    'no-report': () => 'no process has reported its state',
  },
  advice: {
    down: (names) => `start ${names}`,
    silent: (names) => `resume or reconnect ${names}`,
    unreachable: (names) => `start or resume ${names}`,
    rejecting: () => 'lower the load, or add instances',
    slow: (names) => `look for a busy or delayed part at or behind ${names}`,
    failing: (names) => `read the logs of ${names}`,
  },
  because: (statement, reasons) => `${statement}: ${reasons.join('; ')}`,
  although: (statement, reasons) => `${statement}, although ${reasons.join(', and ')}`,
  sentences: (all) => all.map((one) => `${one.charAt(0).toUpperCase()}${one.slice(1)}.`).join(' '),
  // Without `Intl.ListFormat`, whose first use would take a tenth of the time of `tristate status`.
  and: (items) => [items.slice(0, -1).join(', '), items.at(-1)].filter(Boolean).join(' and '),
};

const chinese: AvailabilityWords = {
  activities: { orders: '下单', pages: '浏览', logIns: '登录' },
  abilities: {
    no: (what) => `无法${what}`,
    most: (what) => `大多数${what}请求失败`,
    some: (what) => `部分${what}请求失败`,
    partly: (what) => `部分${what}请求可能失败`,
    unknown: (what) => `不确定能否${what}`,
    slow: (what) => `${what}变慢`,
    yes: (what) => `${what}正常`,
  },
  noOrders: '订单无法确认',
  stopped: (services) => `发往${services}的请求会失败`,
  database: (cluster) => `${cluster}数据库`,
  reasons: {
    down: (who) => `${who}已宕机`,
    silent: (who) => `${who}没有响应`,
    rejecting: (who) => `${who}正在拒绝请求以减轻负载`,
    slow: (who) => `${who}的大多数响应耗时过长`,
    failing: (who) => `${who}上有请求失败`,
    'no-primary': (who) => `${who}没有可用的主库`,
    'no-promotion': (who) => `${who}失去了主库，且没有副本可以接替`,
    'no-replica': (who) => `${who}没有副本可以确认写入`,
    'no-leader': () => '还没有协调者接管',
    'no-quorum': () => '存储失去了多数派，无法指定新主库',
    'no-report': () => '没有进程报告自己的状态',
  },
  advice: {
    down: (names) => `请启动${names}`,
    silent: (names) => `请恢复或重新连接${names}`,
    unreachable: (names) => `请启动或恢复${names}`,
    rejecting: () => '请降低负载，或增加实例',
    slow: (names) => `请检查${names}及其下游是否繁忙或有延迟`,
    failing: (names) => `请查看${names}的日志`,
  },
  because: (statement, reasons) => `${statement}：${reasons.join('；')}`,
  although: (statement, reasons) => `${statement}，但${reasons.join('；')}`,
  // A space separates a Latin name from Chinese characters.
  sentences: (all) => `${all.join('。')}。`.replace(/(?<=\p{sc=Han})(?=\w)|(?<=\w)(?=\p{sc=Han})/gu, ' '),
  and: (items) => new Intl.ListFormat('zh').format(items),
};

export function withText(availability: Availability): ToldAvailability {
  const [en, zh] = [describeAvailability(availability, 'en'), describeAvailability(availability, 'zh')];
  return { ...availability, text: { en, zh } };
}

/** Says what customers can do now, why not more, and what an operator can do. The worst news comes first. */
export function describeAvailability(availability: Availability, language: 'en' | 'zh'): string {
  const words = language === 'zh' ? chinese : english;
  const { causes, stopped, failed } = availability;
  const stateOf = (activity: Activity): State => {
    if (availability[activity] === 'partly') return failed[activity] ?? 'partly';
    const isSlow = causes.some((one) => one.code === 'slow' && one.activity === activity);
    return isSlow ? 'slow' : availability[activity];
  };
  const claim = (state: State): Claim[] => {
    const told = activities.filter((activity) => stateOf(activity) === state);
    if (told.length === 0) return [];
    const what = words.and(told.map((activity) => words.activities[activity]));
    const text = state === 'no' && told.join() === 'orders' ? words.noOrders : words.abilities[state](what);
    return [{ text, told, explain: state === 'yes' ? words.although : words.because }];
  };
  const ofStopped = { text: words.stopped(words.and(stopped)), told: [], explain: words.because };
  const claims: Claim[] = [
    ...(['no', 'most', 'some', 'partly', 'unknown', 'slow'] as const).flatMap(claim),
    ...(stopped.length === 0 ? [] : [ofStopped]),
    ...claim('yes'),
  ];
  const claimOf = ({ activity }: Cause): Claim | undefined =>
    claims.find(({ told }) => (activity === undefined ? told.length === 0 : told.includes(activity))) ??
    claims.at(-1);
  const isSame = (one: Cause, other: Cause): boolean =>
    one.code === other.code && nameOf(one, words) === nameOf(other, words);
  let untold = causes;
  const sentences = claims.map((one) => {
    const own = untold.filter((cause) => claimOf(cause) === one);
    untold = untold.filter((cause) => !own.some((told) => isSame(told, cause)));
    return own.length === 0 ? one.text : one.explain(one.text, listReasons(own, words));
  });
  return words.sentences([...sentences, ...advise(causes, words)]);
}

function nameOf({ subject }: Cause, words: AvailabilityWords): string {
  return typeof subject === 'string' ? subject : words.database(subject.cluster);
}

function listReasons(causes: readonly Cause[], words: AvailabilityWords): string[] {
  return Array.from(
    Map.groupBy(causes, ({ code }) => code),
    ([code, same]) => {
      const names = [...new Set(same.map((cause) => nameOf(cause, words)))];
      return words.reasons[code](words.and(names), names.length > 1);
    },
  );
}

function advise(causes: readonly Cause[], { advice, and }: AvailabilityWords): string[] {
  const needs = causes.flatMap(({ code, subject, parts }): [keyof typeof advice, string][] =>
    (code === 'rejecting' || code === 'slow' || code === 'failing') && typeof subject === 'string'
      ? [[code, subject]]
      : parts.flatMap(({ name, state }) => (state === 'responding' ? [] : [[state, name]])),
  );
  return Array.from(
    Map.groupBy(needs, ([need]) => need),
    ([need, same]) => advice[need](and([...new Set(same.map(([, name]) => name))])),
  );
}
