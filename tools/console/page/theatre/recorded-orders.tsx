import { translations } from '../shell/language.js';
import { Link } from '../shell/link.js';
import recorded from '../recorded/orders.json' with { type: 'json' };

const texts = translations(
  {
    heading: 'Recorded orders',
    names: {
      'coordinator-crashes': 'Two-phase commit: the coordinator crashes after its decision',
      'participants-decide': 'Three-phase commit: the participants decide without the coordinator',
      'saga-is-rejected': 'Saga: a product is sold out',
      'response-is-lost': 'Saga: a response is lost, and the customer sees a timeout',
    } satisfies Record<keyof typeof recorded, string> as Record<keyof typeof recorded, string>,
  },
  {
    heading: '录制的订单',
    names: {
      'coordinator-crashes': '两阶段提交：协调者在决定后崩溃',
      'participants-decide': '三阶段提交：参与者在没有协调者时自行决定',
      'saga-is-rejected': 'Saga 事务：商品已售罄',
      'response-is-lost': 'Saga 事务：响应丢失，顾客遇到超时',
    },
  },
);

/** The order that the screen shows while the console has no order of its own. */
export const firstRecording = recorded['coordinator-crashes'];

export function findRecording(name: string | undefined): string | undefined {
  return Object.entries(recorded).find(([key]) => key === name)?.[1];
}

/**
 * Orders of a real shop, which open without one. The text of each is what `Share` writes into an address behind
 * `#events=`.
 */
export function RecordedOrders() {
  const t = texts();
  return (
    <section>
      <h2>{t.heading}</h2>
      <ol class="recorded-orders">
        {(Object.keys(recorded) as Array<keyof typeof recorded>).map((name) => (
          <li key={name}>
            <Link to={`/orders#events=${recorded[name]}`}>{t.names[name]}</Link>
          </li>
        ))}
      </ol>
    </section>
  );
}
