import type { Effect, Effects, EffectState } from './effects.js';

type Subject = readonly [name: string, moved: string];

interface EffectWords {
  /** The branches that every order has, by their service. */
  readonly ofOrder: Readonly<Record<string, Subject>>;
  readonly states: Readonly<Record<EffectState, string>>;
  readonly colon: string;
}

const words: Readonly<Record<'en' | 'zh', EffectWords>> = {
  en: {
    ofOrder: { inventory: ['Stock', 'taken'], account: ['Money', 'paid'] },
    states: {
      moved: 'done',
      held: 'reserved',
      returned: 'returned',
      cancelled: 'rolled back',
      untouched: 'untouched',
      unknown: 'unknown',
    },
    colon: ': ',
  },
  zh: {
    ofOrder: { inventory: ['库存', '已扣减'], account: ['款项', '已支付'] },
    states: {
      moved: '已完成',
      held: '已预留',
      returned: '已退回',
      cancelled: '已回滚',
      untouched: '未变动',
      unknown: '未知',
    },
    colon: '：',
  },
};

/** Returns a text for each branch, such as `Stock: returned` or `shipping: done`. */
export function describeEffects(
  { isOrder, branches }: Pick<Effects, 'isOrder' | 'branches'>,
  language: keyof typeof words = 'en',
): string[] {
  const { ofOrder, states, colon } = words[language];
  return branches.map(({ service, action, state }: Effect) => {
    const [name, moved] = (isOrder && Object.hasOwn(ofOrder, service) && ofOrder[service]) || [
      action === undefined ? service : `${service} (${action})`,
      states.moved,
    ];
    return name + colon + (state === 'moved' ? moved : states[state]);
  });
}

/** Returns a line for a terminal, or no line if no branch is known. */
export function summarizeEffects(effects: Effects): string[] {
  return effects.branches.length === 0 ? [] : [describeEffects(effects).join(', ')];
}

/** The effects as a page shows them. */
export interface ToldEffects extends Pick<Effects, 'isSettled'> {
  readonly branches: readonly { readonly state: EffectState; readonly en: string; readonly zh: string }[];
}

export function tellEffects(effects: Effects): ToldEffects {
  const [en, zh] = [describeEffects(effects, 'en'), describeEffects(effects, 'zh')];
  const branches = effects.branches.map(({ state }, index) => ({
    state,
    en: en[index] ?? '',
    zh: zh[index] ?? '',
  }));
  return { branches, isSettled: effects.isSettled };
}
