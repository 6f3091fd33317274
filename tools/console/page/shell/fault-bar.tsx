import { healAll } from './api.js';
import { duration, translations } from './language.js';
import { faults } from './live.js';
import { isOperator } from './session.js';

const texts = translations(
  { title: 'Injected faults', heal: 'Heal all', left: (time: string) => `${time} left` },
  { title: '注入的故障', heal: '全部恢复', left: (time: string) => `剩余 ${time}` },
);

/** Lists the active faults. Absent without a fault. */
export function FaultBar() {
  if (faults.value.length === 0) return null;
  const t = texts();
  const canHeal = faults.value.some(({ cannotHeal }) => cannotHeal !== true);
  return (
    <aside class="fault-bar" aria-label={t.title}>
      <strong>{t.title}</strong>
      <ul>
        {faults.value.map(({ id, what, where, from, leftMs }) => (
          <li key={id}>
            <code>{from === undefined ? what : 'cut'}</code> {where}
            {from !== undefined && ` ↔ ${from.join(', ')}`}{' '}
            {leftMs !== undefined && <span class="muted">{t.left(duration(leftMs))}</span>}
          </li>
        ))}
      </ul>
      {isOperator.value && canHeal && (
        <button type="button" onClick={healAll}>
          {t.heal}
        </button>
      )}
    </aside>
  );
}
