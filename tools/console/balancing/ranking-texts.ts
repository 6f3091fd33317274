import { nameSetting } from '#contract/console/balancing-comparison.js';
import type { Conditions, RankedSetting, Ranking } from '#contract/console/balancing.js';

const percent = (share: number): string => `${share < 0.01 ? '<1' : Math.round(100 * share)}\u00a0%`;

const en = {
  eject: 'ejection',
  weight: 'weight',
  overloaded:
    'No winner: the shop is slow or fails even without a fault. Lower the rate, or stop other programs.',
  tie: 'No winner: these settings cope equally well, or equally badly.',
  underloaded: 'Cannot tell: the load is too light to form a queue at the slow instance. Raise the rate.',
  unreached: (faulty: string) =>
    `Cannot tell: the load does not reach ${faulty}. Slow an instance that gets traffic.`,
  luck: (names: string) => `${names} cannot see load: the low share was luck.`,
  noise: (names: string) => `Cannot tell: the differences may be noise. Measure ${names} for longer.`,
  wins: (names: string, count: number) => `${names} ${count > 1 ? 'win: they' : 'wins: it'}`,
  reasons: {
    queue: (faulty: string, s: string) => `see${s} the queue at ${faulty}, and send${s} it only`,
    latency: (faulty: string, s: string) => `remember${s} that ${faulty} is slow, and send${s} it only`,
    ejection: (faulty: string, s: string) => `take${s} the failing ${faulty} out, which then gets`,
    share: (faulty: string, s: string) => `give${s} ${faulty} only`,
  },
  against: (own: string, other: string, rival: string) =>
    `${own} of the traffic; ${rival} sends it ${other}.`,
};

const zh: typeof en = {
  eject: '异常剔除',
  weight: '权重',
  overloaded: '没有胜者：没有故障时商店也很慢或出错。请降低速率，或关闭其他程序。',
  tie: '没有胜者：这些设置的表现没有明显差别。',
  underloaded: '无法判断：负载太低，变慢的实例前没有形成排队。请提高速率。',
  unreached: (faulty) => `无法判断：负载没有到达 ${faulty}。请让有流量的实例变慢。`,
  luck: (names) => `${names} 看不到负载，占比低只是运气。`,
  noise: (names) => `无法判断：差异可能只是噪声。请延长 ${names} 的测量时间。`,
  wins: (names, count) => `${names} 胜出：${count > 1 ? '它们' : '它'}`,
  reasons: {
    queue: (faulty) => `能看到 ${faulty} 前的排队，只分给该实例`,
    latency: (faulty) => `会记住 ${faulty} 很慢，只分给该实例`,
    ejection: (faulty) => `会剔除报错的 ${faulty}，该实例只得到`,
    share: (faulty) => `只分给 ${faulty}`,
  },
  against: (own, other, rival) => `${own} 的流量，而 ${rival} 分给它 ${other}。`,
};

/** Adds the sentence that says why the winners win, or why no setting wins. */
export function withSentence(ranking: Ranking): Ranking {
  const { verdict, settings } = ranking;
  const lucky = settings.filter(
    ({ note, faultyShare, conditions }) =>
      note === 'lucky' || (note === 'oneClient' && conditions.faults.length > 0 && faultyShare < 0.5),
  );
  if (verdict === 'open' && lucky.length === 0) return ranking;
  const all = settings.map(({ conditions }) => conditions);
  const noted = settings.filter(({ note }) => note === 'best' || note === 'close');
  const losers = settings.filter(({ note }) => note === undefined);
  // The default strategy is the most familiar rival.
  const rival = losers.find(({ conditions }) => isDefault(conditions)) ?? losers.at(-1);
  const writeVerdict = (t: typeof en, join: (names: string[]) => string): string => {
    if (verdict === 'open') return '';
    const nameOf = ({ conditions }: RankedSetting): string => nameSetting(conditions, all, t);
    // The order of equal winners must not change with each round.
    const names = join(noted.map(nameOf).sort());
    const faulty = join([...new Set(all[0]?.faults.map(({ name }) => name))]);
    if (verdict === 'underloaded' && settings.every(({ faultyShare }) => faultyShare === 0))
      return t.unreached(faulty);
    if (verdict !== 'winner') return verdict === 'noise' ? t.noise(names) : t[verdict];
    if (rival === undefined) throw new Error('A ranking has winners, but no loser');
    const [reason = 'share', ...others] = new Set(noted.map((winner) => findReason(winner, rival)));
    const why = t.reasons[others.length > 0 ? 'share' : reason](faulty, noted.length > 1 ? '' : 's');
    const own = percent(Math.max(...noted.map(({ faultyShare }) => faultyShare)));
    const against = t.against(own, percent(rival.faultyShare), nameOf(rival));
    return [t.wins(names, noted.length), t === en ? ' ' : '', why, ' ', against].join('');
  };
  const write = (t: typeof en, join: (names: string[]) => string): string => {
    const names = lucky.map(({ conditions }) => nameSetting(conditions, all, t)).sort();
    const parts = [writeVerdict(t, join), names.length > 0 && t.luck(join(names))];
    return parts.filter(Boolean).join(t === en ? ' ' : '');
  };
  const sentence = {
    en: write(en, (names) => new Intl.ListFormat('en').format(names)),
    zh: write(zh, (names) => names.join('、')),
  };
  return { ...ranking, sentence };
}

const isDefault = ({ strategy, balancing }: Conditions): boolean =>
  strategy === 'round-robin' && balancing?.grpc === 'round-robin' && balancing.eject !== true;

function findReason({ conditions }: RankedSetting, rival: RankedSetting): keyof typeof en.reasons {
  const [own, other] = [conditions.balancing, rival.conditions.balancing];
  if (own?.eject && !other?.eject && conditions.faults.some(({ verb }) => verb === 'fail')) return 'ejection';
  const changed = (['frontDoor', 'grpc'] as const)
    .filter((layer) => own?.[layer] !== other?.[layer])
    .map((layer) => own?.[layer] ?? '');
  if (changed.includes('ewma')) return 'latency';
  const countsQueue = changed.some((name) => ['least-conn', 'least-request', 'random-two'].includes(name));
  return countsQueue ? 'queue' : 'share';
}
