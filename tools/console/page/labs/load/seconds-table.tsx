import { translations } from '../../shell/language.js';
import type { LoadFigures } from './load-figures.js';
import { describeReason } from './reason-texts.js';

const texts = translations(
  {
    title: 'Figures of each second',
    header: [
      'second',
      'responses',
      'p50 ms',
      'p90 ms',
      'p99 ms',
      'p99.9 ms',
      'success',
      'failure',
      'timeout',
      'errors',
    ],
  },
  {
    title: '每秒的数据',
    header: ['秒', '响应', 'p50 ms', 'p90 ms', 'p99 ms', 'p99.9 ms', '成功', '失败', '超时', '错误'],
  },
);

/** The data of the charts as text, which a screen reader can read. */
export function SecondsTable({ seconds }: Pick<LoadFigures, 'seconds'>) {
  const t = texts();
  return (
    <details class="seconds">
      <summary>{t.title}</summary>
      <div class="wide" tabIndex={0} role="region" aria-label={t.title}>
        <table class="figures">
          <thead>
            <tr>
              {t.header.map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {seconds.map(
              (one) =>
                one !== undefined && (
                  <tr key={one.second}>
                    <th scope="row">{one.second}</th>
                    <td>{one.count}</td>
                    {[one.p50Ms, one.p90Ms, one.p99Ms, one.p999Ms].map((ms, index) => (
                      <td key={index}>{ms.toFixed(1)}</td>
                    ))}
                    <td>{one.outcomes.success}</td>
                    <td>{one.outcomes.failure}</td>
                    <td>{one.outcomes.timeout}</td>
                    <td>{Object.entries(one.errors).map(describeReason).join(', ')}</td>
                  </tr>
                ),
            )}
          </tbody>
        </table>
      </div>
    </details>
  );
}
