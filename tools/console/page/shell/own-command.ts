import { options } from 'preact';

/**
 * The page's texts suggest commands as `npx tristate …`. If this installation is run by another command, the server
 * sends that command in a meta tag. This function substitutes it in every text that is rendered or offered for copying.
 */
export function showOwnCommand(): void {
  const encoded = document.querySelector<HTMLMetaElement>('meta[name=command]')?.content;
  if (encoded === undefined) return;
  const command = decodeURIComponent(encoded);
  const replace = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(replace);
    return typeof value === 'string' ? value.replaceAll('npx tristate', () => command) : value;
  };
  const earlierHook = options.vnode?.bind(options);
  options.vnode = (vnode) => {
    const props: Record<string, unknown> = vnode.props;
    // Skip text nodes: they have no props, and their text was already replaced in the parent's `children`. `text` is
    // the prop of the `Command` component.
    const names = vnode.type === null ? [] : ['children', 'text'];
    for (const name of names) if (name in props) props[name] = replace(props[name]);
    earlierHook?.(vnode);
  };
}
