import type { ComponentChildren } from 'preact';
import { addressOf, navigate } from './address.js';
import { isOffered } from './exported.js';

interface LinkProps {
  readonly to: string;
  readonly class?: string;
  readonly isCurrent?: boolean;
  readonly children: ComponentChildren;
}

/** Link to another screen, without a reload of the page. */
export function Link({ to, isCurrent = false, children, class: className = '' }: LinkProps) {
  if (!isOffered(to)) return null;
  const go = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    navigate(to);
  };
  return (
    <a href={addressOf(to)} onClick={go} class={className} aria-current={isCurrent ? 'page' : undefined}>
      {children}
    </a>
  );
}
