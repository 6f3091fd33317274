import { useEffect } from 'preact/hooks';
import { signal } from '@preact/signals';
import type { RecordedOrder } from '#contract/console/theatre.js';
import { parameter, setParameters } from '../shell/address.js';
import { duration } from '../shell/language.js';
import { Link } from '../shell/link.js';
import { shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { defaultItems } from '../shop/basket.js';
import { useOrder } from '../theatre/follow-order.js';
import { openNewOrder } from '../theatre/place-order.js';
import { tellStep } from '../theatre/tell.js';
import { sentences } from '../theatre/texts.js';
import { replayed, shownStep, startReplay, stopReplay } from './follow.js';
import { timesSlower } from './replay.js';
import { texts } from './texts.js';

/** Progress of the new order. */
const progress = signal<string | undefined>(undefined);

/** Places an order, and shows its messages over the picture. */
export function FollowButton() {
  const t = texts();
  const isPlacing = progress.value === t.ordering;
  const follow = async (): Promise<void> => {
    progress.value = t.ordering;
    progress.value = await openNewOrder({ items: defaultItems }, (gid) => setParameters({ follow: gid }));
  };
  return (
    <div class="follow">
      <span class="muted" aria-live="polite">
        {progress.value}
      </span>
      <button
        type="button"
        disabled={isPlacing || shop.value?.stage === undefined}
        onClick={() => void follow()}
      >
        {t.follow}
      </button>
    </div>
  );
}

/** The replayed order in words. */
export function FollowedOrder({ gid }: { readonly gid: string }) {
  const t = texts();
  const state = useOrder(gid).value;
  const order = state.kind === 'shown' && !state.isOpen ? state.order : undefined;
  useEffect(() => {
    if (order !== undefined) startReplay(order.events);
    return stopReplay;
  }, [order]);
  if (state.kind === 'problem') return <p>{describeProblem(state.code)}</p>;
  return (
    <>
      <p class="observed" aria-live="polite">
        {order === undefined ? t.ordering : <ShownStep />}
      </p>
      <div class="node-actions">
        <button
          type="button"
          disabled={order === undefined || replayed.value !== undefined}
          onClick={() => order !== undefined && startReplay(order.events)}
        >
          {t.followAgain}
        </button>
        <Link to={`/orders/${gid}`}>{t.diagram}</Link>
        <button type="button" onClick={() => setParameters({ follow: undefined })}>
          {t.end}
        </button>
        <span class="muted">{t.slower(timesSlower)}</span>
      </div>
    </>
  );
}

export const followedGid = (): RecordedOrder['gid'] | undefined => parameter('follow');

function ShownStep() {
  const step = shownStep.value;
  const picture = replayed.value?.replay.picture;
  if (step === undefined || picture === undefined) return null;
  return (
    <>
      <b>{duration(step.realMs)}</b> {tellStep(picture, step.row, sentences())}
    </>
  );
}
