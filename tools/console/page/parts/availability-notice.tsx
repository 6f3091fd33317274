import type { JSX } from 'preact';
import { language } from '../shell/language.js';
import { availability } from '../shell/live.js';

/** Says what customers can do now, and why not more. Absent while the statement has no cause. */
export function AvailabilityNotice(): JSX.Element | null {
  const now = availability.value;
  if (now === undefined || now.causes.length === 0) return null;
  const isLimited =
    now.stopped.length > 0 || [now.orders, now.pages, now.logIns].some((ability) => ability !== 'yes');
  return (
    <p class="availability" role="status" data-limited={isLimited ? '' : undefined}>
      {now.text[language.value]}
    </p>
  );
}
