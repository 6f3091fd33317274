import { useEffect } from 'preact/hooks';
import { useSignal } from '@preact/signals';
import type { ShopNode } from '#contract/console/live.js';
import { Command } from '../parts/command.js';
import { isForPage } from '../present/keys.js';
import { ApiError, call } from '../shell/api.js';
import { duration } from '../shell/language.js';
import { frame, shop } from '../shell/live.js';
import { describeProblem } from '../shell/problem-texts.js';
import { isOperator } from '../shell/session.js';
import { actTexts } from './act-texts.js';
import { actsOn, type NodeAct } from './node-acts.js';
import { describeMachine, memberStates, texts } from './texts.js';

const keys: Readonly<Record<NodeAct['act'], string>> = {
  kill: 'k',
  keepDown: 'o',
  pause: 'p',
  slow: 's',
  fail: 'f',
  delay: 'n',
  drain: 'd',
  undrain: 'd',
};

/** State of the chosen process, and what an operator can do to it. */
export function ChosenNode({ node }: { readonly node: ShopNode }) {
  const t = texts();
  const problem = useSignal<string | undefined>(undefined);
  const pointed = useSignal<NodeAct['act']>('kill');
  const acts = actsOn(node, {
    isOperator: isOperator.value,
    canSignalServers: shop.value?.can.includes('signal-servers') === true,
    hasNetworkFaults: shop.value?.can.includes('network-faults') === true,
    instances: frame.value?.nodes.filter(({ service }) => service === node.service) ?? [],
  });
  const shown = acts.find(({ act }) => act === pointed.value) ?? acts[0];
  const run = async ({ act, body }: NodeAct): Promise<void> => {
    problem.value = undefined;
    try {
      await call('POST', `/api/processes/${node.name}`, body);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // The control plane drains a process. All other acts reach the process itself.
      const isOwn = error.code === 'shop-unavailable' && act !== 'drain' && act !== 'undrain';
      problem.value = isOwn ? t.noResponse : describeProblem(error.code);
    }
  };
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (event.repeat || !isForPage(event)) return;
      const pressed = acts.find(({ act, obstacle }) => keys[act] === event.key && obstacle === undefined);
      if (pressed !== undefined) void run(pressed);
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  });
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
      <div class="node-acts" role="group" aria-label={node.name}>
        {acts.map((one) => (
          <button
            key={one.act}
            type="button"
            disabled={one.obstacle !== undefined}
            title={one.obstacle === undefined ? actTexts()[one.act][1] : t[one.obstacle]}
            aria-keyshortcuts={keys[one.act]}
            onMouseEnter={() => (pointed.value = one.act)}
            onFocus={() => (pointed.value = one.act)}
            onClick={() => void run(one)}
          >
            {actTexts()[one.act][0]}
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

/** The console and the control plane can disagree: the page shows both states. */
function describeObservations(node: ShopNode): string {
  const { member, term, state, silentMs, inFlight, cpuPercent, machine } = node;
  const t = texts();
  const cpu = cpuPercent === undefined ? [] : [t.cpu(cpuPercent)];
  const own = state === 'responding' ? t.responding : t[state](duration(silentMs));
  return [
    ...(term === undefined ? [] : [t.term(term)]),
    t.console(own),
    ...(member === undefined ? [] : [t.controlPlane(memberStates()[member] ?? member)]),
    ...(inFlight === undefined || inFlight === 0 ? [] : [t.inFlight(inFlight)]),
    ...(machine === undefined ? cpu : [describeMachine(machine)]),
  ].join(' · ');
}
