import { useSignal } from '@preact/signals';
import { call, healAll } from '../shell/api.js';
import { translations } from '../shell/language.js';
import { frame } from '../shell/live.js';
import { isOperator } from '../shell/session.js';

const texts = translations(
  { process: 'Choose a process', kill: 'Kill', pause: 'Pause for 5 s', heal: 'End all faults' },
  { process: '选择进程', kill: '强制终止', pause: '暂停 5 秒', heal: '结束所有故障' },
);

const pauseMs = 5_000;

/** Faults for the running shop, without a hand on the projector's window. */
export function ProcessActions() {
  const t = texts();
  const chosen = useSignal('');
  if (!isOperator.value) return null;
  const names = frame.value?.nodes.map(({ name }) => name) ?? [];
  const name = names.includes(chosen.value) ? chosen.value : '';
  const act = (body: object): void =>
    void call('POST', `/api/processes/${name}`, body).catch(() => undefined);
  return (
    <section class="actions-on-shop">
      <select
        aria-label={t.process}
        value={name}
        onChange={(event) => (chosen.value = event.currentTarget.value)}
      >
        <option value="">{t.process}</option>
        {names.map((one) => (
          <option key={one}>{one}</option>
        ))}
      </select>
      <button type="button" disabled={name === ''} onClick={() => act({ act: 'kill' })}>
        {t.kill}
      </button>
      <button type="button" disabled={name === ''} onClick={() => act({ act: 'pause', forMs: pauseMs })}>
        {t.pause}
      </button>
      <button type="button" onClick={healAll}>
        {t.heal}
      </button>
    </section>
  );
}
