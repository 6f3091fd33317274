import { useMemo } from 'preact/hooks';
import { protocolNames } from '../scenario-texts.js';
import { observeCommit, simulatedProtocols, type CommitScenario } from '#simulator/commit/scenarios.js';
import { Bars } from '#console/page/parts/bars.js';
import { OutcomeMark } from '#console/page/parts/outcome-mark.js';
import { duration, translations } from '#console/page/shell/language.js';

const texts = translations(
  {
    title: 'The same fault under each protocol',
    locked: 'Locks are held',
    reserved: 'Stock is reserved, not locked',
    committed: 'The customer buys',
    aborted: 'The customer is rejected',
  },
  {
    title: '每种协议遇到同样的故障',
    locked: '持有锁',
    reserved: '库存已预留，未加锁',
    committed: '顾客买到了',
    aborted: '顾客被拒绝',
  },
);

/** Every protocol runs to its end, which takes a few milliseconds. */
export function CommitComparison({ scenario }: { readonly scenario: string }) {
  const t = texts();
  const outcomes = useMemo(
    () => simulatedProtocols.map((protocol) => observeCommit(protocol, scenario as CommitScenario)),
    [scenario],
  );
  const max = Math.max(...outcomes.map(({ knownAfterMs }) => knownAfterMs));
  return (
    <section class="comparison">
      <h2>{t.title}</h2>
      <div class="acts">
        {outcomes.map(({ protocol, order, heldMs, knownAfterMs }) => {
          const isRejected = order === 'aborted';
          const answer = (
            <>
              <OutcomeMark outcome={isRejected ? 'failure' : 'success'} />{' '}
              {isRejected ? t.aborted : t.committed}
            </>
          );
          const isReserved = protocol === 'tcc';
          return (
            <section key={protocol} class="act">
              <h3>{protocolNames[protocol]}</h3>
              <Bars
                max={max}
                bars={[
                  {
                    label: isReserved ? t.reserved : t.locked,
                    value: heldMs,
                    text: duration(heldMs),
                    tone: isReserved ? 'hollow' : 'strong',
                  },
                  { label: answer, value: knownAfterMs, text: duration(knownAfterMs) },
                ]}
              />
            </section>
          );
        })}
      </div>
    </section>
  );
}
