import { z } from 'zod';
import type { Act, Lab, Step, Verdict } from '../shared/lab.js';
import { links, performMerge, type Link, type MergeAct } from './merge-act.js';
import { mergeRules, type MergeRule } from './merge-rules.js';
import { RegionServers } from './region-servers.js';

export interface ActiveActiveResult {
  readonly acts: readonly MergeAct[];
}

type Lost = Pick<MergeAct, 'forgotten' | 'soldTwice' | 'rejected'>;
type NoDetails = Record<never, never>;

export type ActiveActiveEvent =
  | Step<'start-regions', NoDetails>
  | Step<'sell', { readonly rule: MergeRule; readonly link: Link }>
  | Act<'merge', MergeAct>
  /** The worst figures of a rule in all its acts. */
  | Verdict<'rule', { readonly rule: MergeRule } & Lost>;

const params = z.strictObject({
  rules: z
    .array(z.enum(mergeRules))
    .min(1)
    .default([...mergeRules]),
  orders: z.int().min(10).max(20_000).default(700),
  products: z.int().min(1).max(100).default(10),
  pieces: z.int().min(2).max(10_000).default(60),
  seed: z.int().min(0).max(1e9).default(1),
});

/** Sells the same stock in two regions, and merges their writes. It starts its own databases. */
export const activeActiveLab: Lab<typeof params, ActiveActiveEvent, ActiveActiveResult> = {
  id: 'active-active',
  params,
  needs: ['postgres-18'],

  async run(host, { rules, ...plan }, emit) {
    emit({ kind: 'step', code: 'start-regions' });
    const servers = await RegionServers.start(() => undefined);
    host.defer(() => servers.close());
    const acts: MergeAct[] = [];
    for (const rule of rules)
      for (const link of links) {
        emit({ kind: 'step', code: 'sell', rule, link });
        const act = await performMerge(servers, { ...plan, rule, link });
        emit({ kind: 'act', code: 'merge', ...act });
        acts.push(act);
      }
    return { acts };
  },

  judge({ acts }) {
    const rules = mergeRules.filter((rule) => acts.some((act) => act.rule === rule));
    return rules.map((rule) => {
      const own = acts.filter((act) => act.rule === rule);
      const max = (name: keyof Lost): number => Math.max(...own.map((act) => act[name]));
      const lost = { forgotten: max('forgotten'), soldTwice: max('soldTwice'), rejected: max('rejected') };
      return { kind: 'verdict', code: 'rule', ok: keepsPromise(rule, lost), rule, ...lost };
    });
  },
};

/** The first two rules promise nothing about sales. */
function keepsPromise(rule: MergeRule, { forgotten, soldTwice }: Lost): boolean {
  if (rule === 'deltas') return forgotten === 0;
  return rule !== 'shares' || (forgotten === 0 && soldTwice === 0);
}
