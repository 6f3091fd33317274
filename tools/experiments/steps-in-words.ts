import type { StepsInWords } from '#contract/console/experiment-runs.js';
import { defaultStage } from '#launcher/plan/topology.js';
import type { Experiment, Step, Variant } from './file/experiment.js';
import type { Load } from './file/schema.js';
import { describeExpectation } from './judge.js';
import { describeEvent } from './trial/action-words.js';
import type { Words } from './phrases.js';

/** A sentence about the timeline has its time, by which it is sorted. */
type Sentence = Words & { readonly atMs?: number };

const scenarios: Readonly<Record<string, Words>> = {
  browse: { en: 'browsing', zh: '浏览商品' },
  search: { en: 'searches', zh: '搜索' },
  'hot-sku': { en: 'reads of popular products', zh: '读取热门商品' },
  'absent-sku': { en: 'reads of unknown products', zh: '读取不存在的商品' },
  order: { en: 'orders', zh: '下单' },
};

/** Returns what an experiment does, in the order in which it happens, for a reader who does not know the file format. */
export function describeSteps({ variants, rounds, expectations }: Experiment): StepsInWords {
  const names = variants.map(({ name }) => name);
  const stages = [...new Set(variants.map(({ stage }) => stage ?? defaultStage))];
  /** Lists each sentence once, and names its variants unless it applies to all of them. */
  const collect = (sentencesOf: (variant: Variant) => Sentence[]): Words[] => {
    const all = variants.flatMap((variant) => sentencesOf(variant).map((words) => ({ ...words, variant })));
    all.sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0));
    return [...new Map(all.map((one) => [one.en, one])).values()].map(({ en, zh }) => {
      const own = all.filter((one) => one.en === en).map(({ variant }) => variant.name);
      return own.length >= names.length
        ? { en, zh }
        : { en: `${en} (${own.join(', ')})`, zh: `${zh}（${own.join('、')}）` };
    });
  };
  const shop = {
    en: `Start the shop at stage ${stages.join(', ')}`,
    zh: `启动阶段 ${stages.join('、')} 的商店`,
  };
  const compared = [
    ...(names.length > 1
      ? [{ en: `Try each variant: ${names.join(', ')}`, zh: `逐一尝试：${names.join('、')}` }]
      : []),
    ...(rounds > 1 ? [{ en: `Measure ${rounds} rounds`, zh: `共测量 ${rounds} 轮` }] : []),
  ];
  const expected = collect(({ name }) =>
    expectations.filter((one) => one.variants.includes(name)).map(describeExpectation),
  );
  return [
    { title: { en: 'Shop', zh: '商店' }, lines: [shop] },
    { title: { en: 'Load', zh: '负载' }, lines: collect(({ load }) => [describeLoad(load)]) },
    { title: { en: 'Events', zh: '事件' }, lines: collect(({ steps }) => steps.map(describeStep)) },
    { title: { en: 'Compare', zh: '比较' }, lines: compared },
    { title: { en: 'Expect', zh: '预期' }, lines: expected },
  ].filter(({ lines }) => lines.length > 0);
}

function describeLoad({ rate, peak, ofCapacity, duration, scenario }: Load): Words {
  const describeRate = (perSecond: number, share: number | undefined): Words =>
    share === undefined
      ? { en: `${perSecond} requests a second`, zh: `每秒 ${perSecond} 个请求` }
      : { en: `${percent(share)} of the shop's capacity`, zh: `商店容量 ${percent(share)} 的请求` };
  const usual = describeRate(rate, ofCapacity?.rate);
  const highest = peak === undefined ? undefined : describeRate(peak, ofCapacity?.peak);
  const kinds = Object.entries(scenario).flatMap(([name, weight]) => (weight > 0 && scenarios[name]) || []);
  return {
    en: `For ${duration / 1_000} s, send ${usual.en}${highest ? `, up to ${highest.en}` : ''}: ${kinds.map(({ en }) => en).join(', ')}`,
    zh: `持续 ${duration / 1_000} 秒，发送${usual.zh}${highest ? `，最高为${highest.zh}` : ''}：${kinds.map(({ zh }) => zh).join('、')}`,
  };
}

function describeStep({ atMs, forMs, action }: Step): Sentence {
  const { en, zh } = describeEvent(action);
  const share =
    'share' in action && action.share < 1 && action.verb !== 'release' ? percent(action.share) : '';
  return {
    atMs,
    en: `${atMs === 0 ? 'At the start' : `After ${atMs / 1_000} s`}, ${en}${share && `, in ${share} of the requests`}${forMs ? `, for ${forMs / 1_000} s` : ''}`,
    zh: `第 ${atMs / 1_000} 秒：${zh}${share && `，影响 ${share} 的请求`}${forMs ? `，持续 ${forMs / 1_000} 秒` : ''}`,
  };
}

const percent = (share: number): string => `${Math.round(share * 100)} %`;
