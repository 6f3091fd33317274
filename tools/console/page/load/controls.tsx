import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import type { LiveLoad } from '#contract/console/balancing.js';
import { clientStrategies, frontDoorStrategies } from '#protocols/balancing/strategy.js';
import {
  change,
  isLocked,
  isReplayed,
  pendingCalls,
  pendingLoad,
  problem,
  save,
  stop,
  type ViewProps,
} from './store.js';
import { texts } from './texts.js';

const rates = [10, 20, 50, 100, 200, 500, 1_000];
const defaultRates = { 'hot-sku': 100, order: 20 } as const;
/** The load that "Start load" sends. */
const plannedLoad = signal<LiveLoad>({ scenario: 'hot-sku', rate: defaultRates['hot-sku'] });

interface ChoiceProps<Value> {
  readonly label: string;
  readonly value: Value;
  readonly values: readonly Value[];
  readonly describe?: (value: Value) => string;
  readonly disabled?: boolean;
  readonly onChoose: (value: Value) => void;
}

/** A list of choices, which also has a current value that came from the command line. */
export function Choice<Value extends string | number>(props: ChoiceProps<Value>): JSX.Element {
  const { label, value, describe = String, disabled = false, onChoose } = props;
  const values = [...new Set([...props.values, value])];
  const latestHandler = useRef(onChoose);
  latestHandler.current = onChoose;
  const choose = (index: number): void => latestHandler.current(values[index] ?? value);
  // Preact would write the value at each update of the screen, and so move the selection in an open list.
  return useMemo(
    () => (
      <select
        aria-label={label}
        value={value}
        disabled={disabled}
        onChange={(event) => choose(event.currentTarget.selectedIndex)}
      >
        {values.map((option) => (
          <option key={option} value={option}>
            {describe(option)}
          </option>
        ))}
      </select>
    ),
    [label, value, values.join(), disabled, problem.value],
  );
}

export function LoadControls({ view: { conditions, control, periods, hasTraffic } }: ViewProps): JSX.Element {
  const t = texts();
  const isSending = conditions.load !== undefined;
  const isForeign = hasTraffic && !isSending && !pendingLoad.value;
  const load = pendingLoad.value ?? conditions.load ?? plannedLoad.value;
  const choose = (next: LiveLoad): void => {
    plannedLoad.value = next;
    if (isSending || hasTraffic || pendingLoad.value) change({ load: next });
  };
  const scenarios = ['hot-sku', 'order', ...(isSending ? (['foreign'] as const) : [])] as const;
  const isChanged = control !== 'untouched' && control !== 'restored';
  return (
    <fieldset>
      <Choice
        label={t.load}
        value={isForeign ? 'foreign' : load.scenario}
        values={scenarios}
        describe={(name) => t.loads[name]}
        onChoose={(scenario) =>
          scenario === 'foreign' ? change({ load: null }) : choose({ scenario, rate: defaultRates[scenario] })
        }
      />
      <Choice
        label={t.rate}
        value={load.rate}
        values={rates}
        disabled={isForeign}
        describe={(rate) => `${rate}/s`}
        onChoose={(rate) => choose({ ...load, rate })}
      />
      {!isSending && (
        <button
          type="button"
          class={conditions.balancing && 'primary'}
          disabled={pendingCalls.value > 0}
          onClick={() => change({ load })}
        >
          {t.start}
        </button>
      )}
      {isChanged && (
        <button type="button" onClick={stop}>
          {t.stop}
        </button>
      )}
      <button
        type="button"
        disabled={!periods.some(({ requests }) => requests > 0)}
        onClick={() => void save()}
      >
        {t.save}
      </button>
    </fieldset>
  );
}

export function StrategyControls({ view: { conditions, hasTraffic, tour } }: ViewProps): JSX.Element {
  const t = texts();
  const { strategy, balancing } = conditions;
  const tryAll = (): void =>
    change({ tour: true, ...(!hasTraffic && { load: conditions.load ?? plannedLoad.value }) });
  return (
    <fieldset disabled={isLocked.value || balancing === undefined} inert={isReplayed.value}>
      <b>nginx</b>
      <div class="joined">
        {frontDoorStrategies.map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === strategy}
            title={t.strategies[name]}
            onClick={() => change({ balancing: { frontDoor: name } })}
          >
            {name}
          </button>
        ))}
      </div>
      {!isReplayed.value && (
        <button
          type="button"
          class="try-all"
          disabled={tour !== undefined || pendingCalls.value > 0}
          onClick={tryAll}
        >
          {t.tryAll}
        </button>
      )}
      <label class="apart" title={t.grpcNeedsOrders}>
        <b>gRPC</b>{' '}
        <Choice
          label="gRPC"
          value={balancing?.grpc ?? 'round-robin'}
          values={clientStrategies}
          onChoose={(grpc) => change({ balancing: { grpc } })}
        />
      </label>
      <button
        type="button"
        aria-pressed={balancing?.eject === true}
        onClick={() => change({ balancing: { eject: !balancing?.eject } })}
      >
        {t.ejectFailing}
      </button>
    </fieldset>
  );
}
