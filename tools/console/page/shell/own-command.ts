import { options } from 'preact';

/**
 * Texts advise commands as `npx tristate …`. If another command runs this installation, the server names that command in
 * the page, and this function puts it into every text that is rendered or offered for copying.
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
    // A text node has no properties, and its parent has passed here already. `text` is the property of `Command`.
    const names = vnode.type === null ? [] : ['children', 'text'];
    for (const name of names) if (name in props) props[name] = replace(props[name]);
    earlierHook?.(vnode);
  };
}
