import type { StepTimes } from '../steps.js';
import { translations } from '#console/page/shell/language.js';
import { transportNames } from '../texts.js';

const texts = translations(
  {
    title: 'The ten steps of a call, to scale',
    caller: 'caller',
    callee: 'server',
    total: 'Total',
    steps: [
      'The caller calls the stub',
      'Arguments to bytes',
      'Through sockets to the server',
      'Bytes to arguments',
      'The stub calls the method',
      'The method runs',
      'Result to bytes',
      'Through sockets to the client',
      'Bytes to result',
      'The caller continues',
    ],
  },
  {
    title: '一次调用的十个步骤（按比例）',
    caller: '调用方',
    callee: '服务器',
    total: '合计',
    steps: [
      '调用方调用存根',
      '参数序列化',
      '经套接字到服务器',
      '参数反序列化',
      '存根调用方法',
      '方法执行',
      '结果序列化',
      '经套接字到客户端',
      '结果反序列化',
      '调用方继续执行',
    ],
  },
);

const width = 1_000;
const lane = 16;
const height = 64;
/** The first steps and the last ones happen at the caller, those between the two ways at the server. */
const wayThere = 2;
const wayBack = 7;

/** The way of a call between two processes: time goes to the right. */
export function CallPaths({ times }: { readonly times: readonly StepTimes[] }) {
  const t = texts();
  const maxUs = Math.max(...times.map(({ totalUs }) => totalUs));
  return (
    <section class="call-paths">
      <h2>{t.title}</h2>
      {times.map(({ transport, stepsUs, totalUs }) => (
        <div key={transport} class="call-path">
          <h3>
            {transportNames[transport]} <b>{totalUs.toFixed(0)} µs</b>
          </h3>
          <p class="muted" aria-hidden="true">
            <span>{t.caller}</span>
            <span>{t.callee}</span>
          </p>
          <svg viewBox={`0 0 ${width} ${height}`} preserveAspectRatio="none" aria-hidden="true">
            <path class="lanes" d={`M0 ${lane / 2}H${width}M0 ${height - lane / 2}H${width}`} />
            {draw(stepsUs, maxUs)}
          </svg>
        </div>
      ))}
      <table class="figures">
        <thead>
          <tr>
            <td />
            {times.map(({ transport }) => (
              <th key={transport} scope="col">
                {transportNames[transport]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {t.steps.map((name, step) => (
            <tr key={step}>
              <th scope="row">
                {step + 1}. {name}
              </th>
              {times.map(({ transport, stepsUs }) => (
                <td key={transport}>{(stepsUs[step] ?? 0).toFixed(1)} µs</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function draw(stepsUs: readonly number[], maxUs: number) {
  let next = 0;
  return stepsUs.map((us, step) => {
    const [from, until] = [next, next + (width * us) / maxUs];
    next = until;
    if (step === wayThere)
      return <path key={step} class="way" d={`M${from} ${lane}L${until} ${height - lane}`} />;
    if (step === wayBack)
      return <path key={step} class="way" d={`M${from} ${height - lane}L${until} ${lane}`} />;
    const isAtServer = step > wayThere && step < wayBack;
    return (
      <rect
        key={step}
        x={from}
        y={isAtServer ? height - lane : 0}
        width={Math.max(1, until - from)}
        height={lane}
      />
    );
  });
}
