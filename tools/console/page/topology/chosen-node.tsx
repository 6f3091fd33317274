import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import { keptDownProcess } from '#contract/console/exported.js';
import type { ShopNode } from '#contract/console/live.js';
import { Command } from '../parts/command.js';
import { isForPage } from '../present/keys.js';
import { useCue } from '../present/use-cue.js';
import { parameter, setParameters } from '../shell/address.js';
import { ApiError, call } from '../shell/api.js';
import { duration } from '../shell/language.js';
import { frame, shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { actionTexts, networkTexts } from './action-texts.js';
import { chosenGroup, type ChosenGroup } from './chosen-group.js';
import { actionsOn, actionWith, type NodeAction } from './node-actions.js';
import { describeMachine, memberStates, texts } from './texts.js';
import { isExported } from '../shell/exported.js';

const keys: Readonly<Record<NodeAction['act'], string>> = {
  kill: 'k',
  keepDown: 'o',
  pause: 'p',
  slow: 's',
  fail: 'f',
  delay: 'n',
  cut: 'x',
  partition: 'g',
  clock: 'c',
  drain: 'd',
  undrain: 'd',
};

/** State of the chosen process, and what an operator can do to it. */
export function ChosenNode({ node }: { readonly node: ShopNode }) {
  const t = texts();
  const problem = useSignal<string | undefined>(undefined);
  const pointed = useSignal<NodeAction['act']>('kill');
  const actions = actionsOn(node, {
    isOperator: isExported || isOperator.value,
    canSignalServers: isExported || shop.value?.can.includes('signal-servers') === true,
    hasNetworkFaults: shop.value?.can.includes('network-faults') === true,
    hasClockFaults: shop.value?.can.includes('clock-faults') === true,
    instances: frame.value?.nodes.filter(({ service }) => service === node.service) ?? [],
  }).filter(({ act }) => !isExported || (act === 'keepDown' && node.name === keptDownProcess));
  const shown = actions.find(({ act }) => act === pointed.value) ?? actions[0];
  const send = async ({ act, body }: Pick<NodeAction, 'act' | 'body'>): Promise<void> => {
    problem.value = undefined;
    chosenGroup.value = undefined;
    setParameters({ press: undefined });
    try {
      await call('POST', `/api/processes/${node.name}`, body);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      problem.value = describeRefusal(act, error.code);
    }
  };
  const run = ({ act, body }: NodeAction): void => {
    if (act === 'cut' || act === 'partition') chosenGroup.value = { act, name: node.name, others: [] };
    else void send({ act, body });
  };
  useKeys(actions, run);
  useEffect(() => () => void (chosenGroup.value = undefined), []);
  if (chosenGroup.value !== undefined) return <GroupChoice group={chosenGroup.value} send={send} />;
  return (
    <>
      <p class="observed">
        <b>{node.name}</b>{' '}
        {problem.value === undefined ? (
          <span class="muted">{describeObservations(node)}</span>
        ) : (
          <span role="alert">{problem.value}</span>
        )}
      </p>
      <div class="node-actions" role="group" aria-label={node.name}>
        {actions.map((one) => (
          <button
            key={one.act}
            type="button"
            disabled={one.obstacle !== undefined}
            title={one.obstacle === undefined ? actionTexts()[one.act][1] : t[one.obstacle]}
            aria-keyshortcuts={keys[one.act]}
            onMouseEnter={() => (pointed.value = one.act)}
            onFocus={() => (pointed.value = one.act)}
            onClick={() => run(one)}
          >
            {actionTexts()[one.act][0]}
          </button>
        ))}
        {shown !== undefined &&
          (shown.obstacle === undefined ? (
            <>
              <Command text={shown.command} />
              <Command text={shown.request} />
            </>
          ) : (
            <span class="muted">{t[shown.obstacle]}</span>
          ))}
      </div>
    </>
  );
}

function describeRefusal(act: NodeAction['act'], code: string): string {
  // For most actions, `shop-unavailable` means that the selected process did not respond. Drain and undrain
  // requests go to the control plane instead, so their errors say nothing about the selected process.
  const isOwn = code === 'shop-unavailable' && act !== 'drain' && act !== 'undrain';
  return isOwn ? texts().noResponse : describeProblem(code);
}

/** The letter of each action, and the forward key of a remote control. */
function useKeys(actions: readonly NodeAction[], run: (act: NodeAction) => void): void {
  const keepDown = actions.find(({ act, obstacle }) => act === 'keepDown' && obstacle === undefined);
  useCue(parameter('press') === 'keep-down' && keepDown !== undefined && (() => run(keepDown)));
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.repeat || !isForPage(event) || chosenGroup.value !== undefined) return;
      const pressed = actions.find(({ act, obstacle }) => keys[act] === event.key && obstacle === undefined);
      if (pressed !== undefined) run(pressed);
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  });
}

interface GroupChoiceProps {
  readonly group: ChosenGroup;
  readonly send: (act: Pick<NodeAction, 'act' | 'body'>) => Promise<void>;
}

/** Shown instead of the action buttons while the operator selects the other processes of a network cut or partition. */
function GroupChoice({ group: { act, name, others }, send }: GroupChoiceProps) {
  const t = networkTexts();
  const { body, command } = actionWith(act, name, others);
  return (
    <>
      <p class="observed" role="status">
        <b>{name}</b> {t.choose[act]}
      </p>
      <div class="node-actions" role="group" aria-label={name}>
        <button type="button" onClick={() => void send({ act, body })}>
          {t.begin[act]}
        </button>
        <button type="button" onClick={() => (chosenGroup.value = undefined)}>
          {t.cancel}
        </button>
        <Command text={command} />
      </div>
    </>
  );
}

/** The console and the control plane can disagree: the page shows both states. */
function describeObservations(node: ShopNode): string {
  const { member, term, state, silentMs, inFlight, cpuPercent, machine, version } = node;
  const t = texts();
  const cpu = cpuPercent === undefined ? [] : [t.cpu(cpuPercent)];
  const reported = state === 'responding' ? t.responding : t[state](duration(silentMs));
  const own = node.isUnreported ? t.unreported : reported;
  return [
    ...(version === undefined ? [] : [`v${version}`]),
    ...(term === undefined ? [] : [t.term(term)]),
    t.console(own),
    ...(member === undefined ? [] : [t.controlPlane(memberStates()[member] ?? member)]),
    ...(inFlight === undefined || inFlight === 0 ? [] : [t.inFlight(inFlight)]),
    ...(machine === undefined ? cpu : [describeMachine(machine)]),
  ].join(' · ');
}
