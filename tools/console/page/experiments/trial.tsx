import type { ComponentChildren, JSX } from 'preact';
import type { Course, Doubt, TrialReport } from '#contract/console/experiment.js';
import {
  drawAttempts,
  drawInstances,
  drawLatency,
  drawOutcomes,
  instanceColours,
  maxAttemptRateOf,
  maxLatencyOf,
  maxRateOf,
} from '#pictures/course.js';
import type { Shape } from '#pictures/shape.js';
import { Picture } from '../parts/picture.js';
import { inChinese } from '../shell/chinese-invariants.js';
import { translations } from '../shell/language.js';

const chineseDoubts: Readonly<Record<Doubt['code'], string>> = {
  starved: '本机的 CPU 被其他程序占满。请停止这些程序，然后重新运行。',
  'never-acted': '时间线中的一个步骤没有生效。',
  'step-late': '时间线中的一个步骤开始得太晚。',
  'load-late': '负载发送得太晚。请降低速率，或停止其他程序。',
  'no-response': '没有请求得到预期的响应。',
  unmeasured: '有指标无法测量。',
};

const texts = translations(
  {
    outcomes: { success: 'success', failure: 'failure', timeout: 'timeout' },
    requests: 'Requests by outcome',
    attempts: 'Attempts (line) against successes',
    latency: 'p99 latency',
    errors: 'more than 1 % errors',
    instances: 'Responses of each instance',
    doubt: (_code: Doubt['code']): string => '',
    broken: (invariant: string) => `Broken invariant: ${invariant}`,
  },
  {
    outcomes: { success: '成功', failure: '失败', timeout: '超时' },
    requests: '按结果统计的请求',
    attempts: '尝试次数（折线）与成功次数',
    latency: 'p99 延迟',
    errors: '错误超过 1 %',
    instances: '各实例的响应',
    doubt: (code) => chineseDoubts[code],
    broken: (invariant) => `不变量被破坏：${inChinese(invariant.replace(/ \(found: .*/, ''))}`,
  },
);

interface PlotsProps {
  readonly course: Course;
  /** All courses that share the scales and the colours. */
  readonly compared: readonly Course[];
}

/** The requests of one trial over time. */
export function CoursePlots({ course, compared }: PlotsProps): JSX.Element {
  const t = texts();
  const maxRate = maxRateOf(compared);
  const instances = [...new Set(compared.flatMap(({ servedBy }) => Object.keys(servedBy)))].sort();
  return (
    <div class="course-plots">
      <Plot shape={drawOutcomes(course, maxRate, t.requests)}>
        {Object.entries(t.outcomes).map(([outcome, name]) => (
          <Key key={outcome} colour={`mark ${outcome}`} name={name} />
        ))}
      </Plot>
      {course.retries && (
        <Plot shape={drawAttempts(course, maxAttemptRateOf(compared), t.attempts)}>{t.attempts}</Plot>
      )}
      <Plot shape={drawLatency(course, maxLatencyOf(compared), t.latency)}>
        <span>{t.latency}</span>
        {course.errors?.some(Boolean) && <Key colour="mark failure" name={t.errors} />}
      </Plot>
      {instances.length > 1 && (
        <Plot shape={drawInstances(course, maxRate, instances, t.instances)}>
          {instances.map(
            (name, index) =>
              name in course.servedBy && (
                <Key key={name} colour={`instance-${index % instanceColours}`} name={name} />
              ),
          )}
        </Plot>
      )}
    </div>
  );
}

function Plot({
  shape,
  children,
}: {
  readonly shape: Shape;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <figure>
      <figcaption>{children}</figcaption>
      {/* The steps have the words of the file. */}
      <div translate={false}>
        <Picture shape={shape} />
      </div>
    </figure>
  );
}

function Key({ colour, name }: { readonly colour: string; readonly name: string }): JSX.Element {
  return (
    <span>
      <i class={colour} /> {name}
    </span>
  );
}

interface WarningsProps {
  readonly trial: Pick<TrialReport, 'doubts' | 'invariants'>;
  /** Names the trial among several. */
  readonly where?: string;
}

/** Doubts and broken invariants, also where no expectation asks for them. */
export function Warnings({ trial: { doubts, invariants }, where }: WarningsProps): JSX.Element {
  const t = texts();
  const name = where !== undefined && <b translate={false}>{where}: </b>;
  return (
    <>
      {doubts.map(({ code, text }) => (
        <p key={text} class="trial-warning">
          {name}
          {t.doubt(code)} <span lang="en">{text}</span>
        </p>
      ))}
      {invariants?.broken.map((invariant) => (
        <p key={invariant} class="trial-warning">
          {name}
          {t.broken(invariant)}
        </p>
      ))}
    </>
  );
}
