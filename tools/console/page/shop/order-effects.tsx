import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { ToldEffects } from '#protocols/trace/effect-words.js';
import { call } from '../shell/api.js';
import { language } from '../shell/language.js';

const firstPollMs = 250;
const maxPollMs = 2_000;

interface OrderEffectsProps {
  readonly gid: string;
  /** Appears with the branches. */
  readonly heading?: string | undefined;
}

/**
 * What each branch of an order has done. It follows the order until that has settled, because a paused service still
 * does its work after the customer has a rejection. Give it the order's id as its key.
 */
export function OrderEffects({ gid, heading }: OrderEffectsProps): JSX.Element {
  const effects = useSignal<ToldEffects | undefined>(undefined);
  useEffect(() => {
    let isShown = true;
    const follow = async (pollMs: number): Promise<void> => {
      if (!isShown) return;
      // Without a response the page states nothing, because the order may have changed.
      if (!document.hidden)
        effects.value = await call<ToldEffects>('GET', `/api/orders/${gid}/effects`).catch(() => undefined);
      if (!effects.value?.isSettled) setTimeout(() => void follow(Math.min(maxPollMs, pollMs * 1.3)), pollMs);
    };
    void follow(firstPollMs);
    return () => (isShown = false);
  }, [gid]);
  return (
    <>
      {effects.value && heading}{' '}
      <ul class="order-effects">
        {effects.value?.branches.map((branch, index) => (
          <li key={index} data-state={branch.state}>
            {branch[language.value]}
          </li>
        ))}
      </ul>
    </>
  );
}
