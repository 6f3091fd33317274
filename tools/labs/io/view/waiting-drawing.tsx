import type { ModelName } from '../io-models.js';

const count = 16;
const ready = new Set([4, 11]);
const xOf = (index: number): number => 10 + index * 16;

/** How the threads of a model detect which connections have something to read. */
const ways: Readonly<Record<ModelName, 'own-thread' | 'each' | 'all' | 'ready'>> = {
  blocking: 'own-thread',
  'thread-pool': 'own-thread',
  'busy-poll': 'each',
  poll: 'all',
  epoll: 'ready',
  kqueue: 'ready',
  io_uring: 'ready',
  node: 'ready',
};

/** Connections as dots, the ones with something to read filled. Lines lead to those that a thread has to check. */
export function WaitingDrawing({ model }: { readonly model: ModelName }) {
  const way = ways[model];
  return (
    <svg class="waiting" viewBox={`0 0 ${count * 16 + 4} 50`} aria-hidden="true">
      {Array.from({ length: count }, (_, index) => {
        const x = xOf(index);
        const isReady = ready.has(index);
        const isChecked = way !== 'ready' || isReady;
        const target = way === 'own-thread' ? x : (xOf(0) + xOf(count - 1)) / 2;
        return (
          <g key={index} class={isReady ? 'ready' : undefined}>
            {isChecked && <path class={way} d={`M${x} 12L${target} 42`} />}
            <circle cx={x} cy="8" r="4.5" />
            {way === 'own-thread' && <rect x={x - 5} y="40" width="10" height="6" />}
          </g>
        );
      })}
      {way !== 'own-thread' && <rect x="98" y="40" width="64" height="6" />}
    </svg>
  );
}
