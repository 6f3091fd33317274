import { useSignal } from '@preact/signals';
import { isUnsafeProtocol, protocolNames, type ProtocolName } from '#contract/choices.js';
import { navigate } from '../shell/address.js';
import { shop } from '../shell/live.js';
import { isOperator } from '../shell/session.js';
import { openNewOrder } from './place-order.js';
import type { ShownOrder } from './shown-order.js';
import { texts } from './texts.js';

const shortNames = { saga: 'Saga', tcc: 'TCC', '2pc': '2PC', '3pc': '3PC', none: 'none' } as const;

/** Places the order again with another protocol, and shows both. Only stage 10 has several protocols. */
export function SameOrder({ order: { placed, protocol, gid } }: { readonly order: ShownOrder }) {
  const t = texts();
  const problem = useSignal<string | undefined>(undefined);
  const isPlacing = useSignal(false);
  if (shop.value?.stage !== 10) return null;
  const place = async (other: ProtocolName): Promise<void> => {
    if (placed === undefined) return;
    isPlacing.value = true;
    // The fault belongs to the comparison, but needs an operator.
    const cause = isOperator.value ? placed.cause : undefined;
    problem.value = await openNewOrder({ items: placed.items, protocol: other, cause }, (second) =>
      navigate(`/orders/${gid}?beside=${second}`),
    );
    isPlacing.value = false;
  };
  return (
    <span class="same-order" title={placed === undefined ? t.otherConsole : undefined}>
      <span class="muted" aria-live="polite">
        {problem.value ?? (isPlacing.value ? t.placing : t.sameOrder)}
      </span>
      {protocolNames.map(
        (name) =>
          name !== protocol &&
          (isOperator.value || !isUnsafeProtocol(name)) && (
            <button
              key={name}
              type="button"
              disabled={placed === undefined || isPlacing.value}
              onClick={() => void place(name)}
            >
              {shortNames[name]}
            </button>
          ),
      )}
    </span>
  );
}
