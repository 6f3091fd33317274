import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { CopyButton } from '../parts/copy-button.js';
import { Command } from '../parts/command.js';
import { Dialog } from '../parts/dialog.js';
import { translations } from '../shell/language.js';
import type { ShownOrder } from './shown-order.js';

const texts = translations({ title: 'The diagram as text' }, { title: '文本形式的图' });

const columns = 130;

interface TextDialogProps {
  readonly order: ShownOrder;
  readonly close: () => void;
}

/** The diagram that the command prints. */
export function TextDialog({ order, close }: TextDialogProps) {
  const drawn = useSignal('');
  useEffect(() => {
    void import('#protocols/trace/diagram/diagram.js').then(({ drawDiagram }) => {
      drawn.value = drawDiagram(order.events, { width: columns });
    });
  }, [order]);
  return (
    <Dialog title={texts().title} close={close}>
      <pre class="drawn" tabIndex={0}>
        {drawn.value}
      </pre>
      <footer>
        {!order.isRecorded && <Command text={`npx tristate transaction ${order.gid}`} />}
        <CopyButton text={drawn.value} />
      </footer>
    </Dialog>
  );
}
