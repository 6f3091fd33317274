import type { ComponentChildren } from 'preact';
import { useSignal } from '@preact/signals';
import { commandOf, writeValue } from '#contract/console/run-arguments.js';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { Capability } from '#shop-access/lab-host.js';
import { Command } from '../parts/command.js';
import { holdPage, useCue } from '../present/use-cue.js';
import { parameter, setParameters } from '../shell/address.js';
import { ApiError } from '../shell/api.js';
import { translations } from '../shell/language.js';
import { activeRun, shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { OtherRun } from './other-run.js';
import { ParameterForm, type ParameterNames } from './parameter-form.js';
import { readFields, valuesOf } from './parameter-values.js';
import { latestParameters, startRun, stopRun } from './run-store.js';
import { isExported } from '../shell/exported.js';
import { OriginalText } from '../parts/original-text.js';

const texts = translations(
  {
    run: 'Run',
    starting: 'Starting …',
    stop: 'Stop and heal',
    stopping: 'Healing …',
    operator: 'Runs need an operator session.',
    elsewhere: 'Labs run on the machine of the shop, with this command.',
    needs: {
      shop: 'This needs a running shop.',
      'control-plane': 'This needs a control plane: stage 10.',
      replicas: 'This needs a replica: stage 5 or later.',
      signals: 'This needs a shop on this machine: it kills and pauses processes.',
      'network-faults': 'This needs a shop with proxies: npx tristate up --network-faults.',
      store: 'This needs the replicated store on this machine: stage 10.',
      redis: 'This needs Redis: stage 7 or later.',
      nginx: 'This needs nginx on this machine.',
      'postgres-18': 'This needs PostgreSQL 18 on this machine.',
    } satisfies Record<Capability, string> as Readonly<Record<string, string>>,
  },
  {
    run: '运行',
    starting: '正在启动……',
    stop: '停止并恢复',
    stopping: '正在恢复……',
    operator: '运行需要操作员会话。',
    elsewhere: '专题在商店所在的机器上用此命令运行。',
    needs: {
      shop: '需要正在运行的商店。',
      'control-plane': '需要控制平面：阶段 10。',
      replicas: '需要副本：阶段 5 及以后。',
      signals: '需要本机上的商店：此专题会强制终止和暂停进程。',
      'network-faults': '需要带代理的商店：npx tristate up --network-faults。',
      store: '需要本机上的多副本存储：阶段 10。',
      redis: '需要 Redis：阶段 7 及以后。',
      nginx: '需要本机上的 nginx。',
      'postgres-18': '需要本机上的 PostgreSQL 18。',
    },
  },
);

/** The first reason why a run cannot start here. */
export function describeNeed({ missing }: Pick<RunKind, 'missing'>): string | undefined {
  const [first] = missing.includes('shop') ? ['shop'] : missing;
  return first === undefined ? undefined : (texts().needs[first] ?? first);
}

interface ControlsProps {
  readonly kind: RunKind;
  readonly names: ParameterNames;
  /** Further buttons. */
  readonly children?: ComponentChildren;
}

/** The parameters of a run, and its start and stop. A disabled button has its reason beside it. */
export function RunControls({ kind, names, children }: ControlsProps) {
  const t = texts();
  const isStarting = useSignal(false);
  const problem = useSignal<ApiError | undefined>(undefined);
  const active = activeRun.value;
  const isOwn = active?.kind === kind.id;
  const latest = latestParameters(kind.id);
  const fields = readFields(kind, (name) => {
    const known = latest[name] === undefined ? undefined : writeValue(latest[name]);
    // While the run is in progress, the form shows what it does.
    return isOwn ? known : (parameter(name) ?? known);
  });
  const act = async (work: Promise<void>): Promise<void> => {
    problem.value = undefined;
    await work.catch((error: unknown) => (problem.value = toProblem(error)));
  };
  const start = async (): Promise<void> => {
    isStarting.value = true;
    setParameters({ press: undefined });
    await act(startRun({ kind: kind.id, parameters: valuesOf(fields) }));
    isStarting.value = false;
  };
  const reason = reasonAgainst(kind);
  const isReady = reason === undefined && !isStarting.value && fields.every(({ isValid }) => isValid);
  useCue(isStarting.value ? holdPage : parameter('press') === 'run' && isReady && !isExported && start);
  return (
    <div class="set-up">
      <ParameterForm fields={fields} names={names} isDisabled={isOwn} />
      {isOwn ? (
        <button
          type="button"
          disabled={active.state === 'stopping' || !isOperator.value}
          onClick={() => void act(stopRun(active.id))}
        >
          {active.state === 'stopping' ? t.stopping : t.stop}
        </button>
      ) : (
        <button
          type="button"
          class="primary"
          hidden={isExported}
          disabled={!isReady}
          onClick={() => void start()}
        >
          {isStarting.value ? t.starting : t.run}
        </button>
      )}
      {children}
      <div class="equivalent">
        <Command text={commandOf(kind, valuesOf(fields))} />
        <p role="status">
          {problem.value === undefined ? !isOwn && reason : <Problem error={problem.value} />}
        </p>
      </div>
    </div>
  );
}

/** Why this run cannot start now. */
export function reasonAgainst(kind: RunKind): ComponentChildren {
  const t = texts();
  const active = activeRun.value;
  if (isExported) return undefined;
  if (shop.value?.can.includes('run-labs') === false) return t.elsewhere;
  if (active !== undefined) return <OtherRun run={active} />;
  return describeNeed(kind) ?? (isOperator.value ? undefined : t.operator);
}

/** The console names the wrong parameter, or the run of a terminal that is in the way. */
const explained = ['validation-failed', 'run-in-progress'];

function Problem({ error: { code, detail } }: { readonly error: ApiError }) {
  return (
    <>
      {describeProblem(code)} {explained.includes(code) && detail !== '' && <OriginalText text={detail} />}
    </>
  );
}

function toProblem(error: unknown): ApiError {
  return error instanceof ApiError ? error : new ApiError('internal', String(error));
}
