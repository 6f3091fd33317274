import { activities, type Activity } from './availability-results.js';
import {
  abilities,
  type Ability,
  type Availability,
  type Cause,
  type CauseCode,
  type Part,
  type ToldAvailability,
} from './availability.js';

type Absence = Exclude<Part['state'], 'responding'>;

interface AvailabilityWords {
  readonly activities: Readonly<Record<Activity, string>>;
  readonly abilities: Readonly<Record<Ability | 'slow', (activities: string) => string>>;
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

const english: AvailabilityWords = {
  activities: { orders: 'orders', pages: 'pages', logIns: 'log-ins' },
  abilities: {
    no: (what) => `${what} fail`,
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
    rejecting: (who, isPlural) =>
      `${who} ${isPlural ? 'reject' : 'rejects'} requests, because too many arrive`,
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
  and: (items) => new Intl.ListFormat('en-GB').format(items),
};

const chinese: AvailabilityWords = {
  activities: { orders: '下单', pages: '浏览', logIns: '登录' },
  abilities: {
    no: (what) => `无法${what}`,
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
    rejecting: (who) => `请求过多，${who}正在拒绝请求`,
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
  const { causes, slow, stopped } = availability;
  const tell = (state: Ability | 'slow'): string[] => {
    const told = activities.filter((one) => state === (slow.includes(one) ? 'slow' : availability[one]));
    if (told.length === 0) return [];
    if (state === 'no' && told.join() === 'orders') return [words.noOrders];
    return [words.abilities[state](words.and(told.map((activity) => words.activities[activity])))];
  };
  const limits = [
    ...abilities.filter((ability) => ability !== 'yes').flatMap(tell),
    ...(stopped.length === 0 ? [] : [words.stopped(words.and(stopped))]),
    ...tell('slow'),
  ];
  const [first = '', ...others] = [...limits, ...tell('yes')];
  const nameOf = ({ subject }: Cause): string =>
    typeof subject === 'string' ? subject : words.database(subject.cluster);
  const reasons = Array.from(
    Map.groupBy(causes, ({ code }) => code),
    ([code, same]) => {
      const names = [...new Set(same.map(nameOf))];
      return words.reasons[code](words.and(names), names.length > 1);
    },
  );
  const explain = limits.length === 0 ? words.although : words.because;
  const statement = reasons.length === 0 ? first : explain(first, reasons);
  return words.sentences([statement, ...others, ...advise(causes, words)]);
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
