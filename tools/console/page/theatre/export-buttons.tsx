import { useSignal } from '@preact/signals';
import { saveDiagram } from './save-diagram.js';
import { ShareDialog } from './share-dialog.js';
import type { ShownOrder } from './shown-order.js';
import { TextDialog } from './text-dialog.js';
import { texts } from './texts.js';

/** The diagram as an address, as a picture, and as text. */
export function ExportButtons({ order }: { readonly order: ShownOrder }) {
  const t = texts();
  const open = useSignal<'share' | 'text' | undefined>(undefined);
  const close = (): void => void (open.value = undefined);
  return (
    <span class="exports">
      <button type="button" onClick={() => (open.value = 'share')}>
        {t.share}
      </button>
      <button type="button" onClick={() => void saveDiagram(order)}>
        {t.svg}
      </button>
      <button type="button" onClick={() => (open.value = 'text')}>
        {t.text}
      </button>
      {open.value === 'share' && <ShareDialog order={order} close={close} />}
      {open.value === 'text' && <TextDialog order={order} close={close} />}
    </span>
  );
}
