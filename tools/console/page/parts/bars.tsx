import type { ComponentChildren } from 'preact';

export interface Bar {
  readonly label: ComponentChildren;
  readonly value: number;
  readonly text: string;
  /** `hollow` shows a time without a lock, for example. */
  readonly tone?: 'plain' | 'strong' | 'hollow';
}

/** Horizontal bars on a common scale, with their values. Bars that are compared must have the same `max`. */
export function Bars({ bars, max }: { readonly bars: readonly Bar[]; readonly max?: number }) {
  const full = max ?? Math.max(...bars.map(({ value }) => value), 1e-9);
  return (
    <dl class="bars">
      {bars.map(({ label, value, text, tone = 'plain' }, index) => (
        <div key={index} class={tone}>
          <dt>{label}</dt>
          <dd>
            <span class="bar">
              <span style={{ width: `${Math.min(100, (100 * value) / full)}%` }} />
            </span>
            <span class="value">{text}</span>
          </dd>
        </div>
      ))}
    </dl>
  );
}
