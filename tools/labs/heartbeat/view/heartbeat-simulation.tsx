import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { performExperiment, type Acts } from '../simulation/heartbeat-experiment.js';
import { judgeOneTrace } from '../simulation/one-trace.js';
import { detectorNames, type DetectorName } from '#protocols/failure-detector/detector.js';
import { Command } from '#console/page/parts/command.js';
import { parameter, setParameters } from '#console/page/shell/address.js';
import { duration, translations } from '#console/page/shell/language.js';
import { LabHeader } from '#console/page/labs/lab-header.js';
import { HeartbeatPicture } from './picture.js';
import { labTexts } from '#console/page/labs/lab-view.js';
import { en, zh } from '../texts.js';

const heartbeatTexts = labTexts(en, zh);

const texts = translations(
  {
    wrong: (evicted: number, pauses: number) =>
      `${evicted} of ${pauses} such pauses ${evicted === 1 ? 'ends' : 'end'} in a wrong eviction`,
    noticed: (time: string) => `a silent machine is detected after ${time}`,
    counting: 'Repeating …',
    lesson:
      'A short timeout evicts live processes, a long one keeps crashed ones: no detector can avoid both.',
  },
  {
    wrong: (evicted: number, pauses: number) => `${pauses} 次这样的暂停中，误判 ${evicted} 次`,
    noticed: (time: string) => `${time} 后发现无响应的机器`,
    counting: '正在重复……',
    lesson: '超时短会误判活着的进程，超时长会留下已失效的进程：没有检测器能同时避免两者。',
  },
);

const maxPauseMs = 3_000;
const maxLossPercent = 60;
const rounds = 40;
/** Dragging a slider redraws the picture at once, and repeats the experiment after this time. */
const restMs = 250;

/** The detectors run in this page. Each movement of a slider draws the trace again. */
export function HeartbeatSimulation() {
  const names = heartbeatTexts();
  const pauseMs = Number(parameter('pause') ?? 1_500);
  const loss = Number(parameter('loss') ?? 0);
  const { trace, judgements } = judgeOneTrace(pauseMs, loss / 100);
  const acts = useRepeated(pauseMs, loss);
  return (
    <div class="lab">
      <LabHeader {...names} />
      <div class="sliders">
        <Slider
          name="pause"
          label={names.params['pause']}
          value={pauseMs}
          max={maxPauseMs}
          step={50}
          unit="ms"
        />
        <Slider
          name="loss"
          label={names.params['loss']}
          value={loss}
          max={maxLossPercent}
          step={1}
          unit="%"
        />
        <Command text={`npx tristate lab heartbeat --pause ${pauseMs} --loss ${loss}`} />
      </div>
      <HeartbeatPicture trace={trace} judgements={judgements} />
      <div class="acts two">
        {detectorNames.map((detector) => (
          <Repeated key={detector} detector={detector} acts={acts} />
        ))}
      </div>
      <p class="verdicts">{texts().lesson}</p>
    </div>
  );
}

/** The same experiment many times; undefined while a slider moves. */
function useRepeated(pauseMs: number, loss: number): readonly Acts[] | undefined {
  const acts = useSignal<readonly Acts[] | undefined>(undefined);
  useEffect(() => {
    acts.value = undefined;
    const plan = { detectors: detectorNames, pausesMs: [pauseMs], lossShare: loss / 100, rounds, seed: 1 };
    const timer = setTimeout(() => (acts.value = performExperiment(plan)), restMs);
    return () => clearTimeout(timer);
  }, [pauseMs, loss]);
  return acts.value;
}

interface SliderProps {
  readonly name: string;
  readonly label: string | undefined;
  readonly value: number;
  readonly max: number;
  readonly step: number;
  readonly unit: string;
}

function Slider({ name, label, value, max, step, unit }: SliderProps) {
  return (
    <label>
      <span>
        {label} <b>{unit === 'ms' ? duration(value) : `${value} ${unit}`}</b>
      </span>
      <input
        type="range"
        min={name === 'pause' ? step : 0}
        max={max}
        step={step}
        value={value}
        onInput={(event) => setParameters({ [name]: event.currentTarget.value })}
      />
    </label>
  );
}

interface RepeatedProps {
  readonly detector: DetectorName;
  readonly acts: readonly Acts[] | undefined;
}

function Repeated({ detector, acts }: RepeatedProps) {
  const t = texts();
  const act = acts?.find((one) => one.detector === detector);
  const [pauses] = act?.pauses ?? [];
  return (
    <section class="act">
      <h2>{heartbeatTexts().choices?.['detector']?.[detector]}</h2>
      {act === undefined || pauses === undefined ? (
        <p class="muted">{t.counting}</p>
      ) : (
        <p>
          {t.wrong(pauses.falseEvictions, pauses.pauses)}
          <br />
          {t.noticed(duration(act.cuts.detectedMs.p50))}
        </p>
      )}
    </section>
  );
}
