import type { ShopNode } from '#contract/console/live.js';
import { servesRequests } from '#contract/faults/serves-requests.js';

/** The reason why an action is unavailable. Each value is the key of the message that explains the reason. */
export type Obstacle = 'operatorNeeded' | 'launcherNeeded' | 'drainNeedsStage10' | 'lastInstance';

/** Network faults that affect several processes, so the operator must select the other processes first. */
export type GroupAction = 'cut' | 'partition';

export interface NodeAction {
  readonly act:
    | 'kill'
    | 'keepDown'
    | 'pause'
    | 'slow'
    | 'fail'
    | 'delay'
    | GroupAction
    | 'clock'
    | 'drain'
    | 'undrain';
  /** Of `POST /api/processes/:name`. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Does the same in a terminal. */
  readonly command: string;
  readonly request: string;
  readonly obstacle: Obstacle | undefined;
}

interface Circumstances {
  readonly isOperator: boolean;
  readonly canSignalServers: boolean;
  readonly hasNetworkFaults: boolean;
  readonly hasClockFaults?: boolean;
  /** All processes of the same service. */
  readonly instances: readonly ShopNode[];
}

const forMs = 30_000;

/**
 * For each action: the HTTP request body, and the options of the equivalent CLI command. The options omit values that
 * are the command's defaults.
 */
const settings = {
  kill: [{ act: 'kill' }, ''],
  keepDown: [{ act: 'kill', forMs }, ' --for 30s'],
  pause: [{ act: 'pause', forMs: 5_000 }, ' --seconds 5'],
  slow: [{ act: 'slow', forMs, byMs: 200, share: 1 }, ' --by 200ms'],
  fail: [{ act: 'fail', forMs, share: 0.5 }, ' --percent 50'],
  delay: [{ act: 'delay', forMs, byMs: 200 }, ' --by 200ms'],
  cut: [{ act: 'cut', forMs }, ' --from NAMES'],
  partition: [{ act: 'partition', forMs, with: [] }, ' NAMES'],
  clock: [{ act: 'clock', forMs, byMs: -30_000 }, ' --by -30s'],
  drain: [{ act: 'drain' }, ''],
  undrain: [{ act: 'undrain' }, ''],
} as const satisfies Record<NodeAction['act'], unknown>;

/**
 * Returns the actions that the operator is offered for a process or server. Only instances of a service can be slowed
 * down, made to fail requests, or drained.
 */
export function actionsOn(node: ShopNode, circumstances: Circumstances): NodeAction[] {
  const { name, kind, service, draining = false } = node;
  const actions: NodeAction['act'][] = ['kill', 'keepDown', 'pause'];
  if (kind === 'service' && servesRequests(service)) actions.push('slow', 'fail');
  if (kind !== 'nginx' && circumstances.hasNetworkFaults) actions.push('delay', 'cut', 'partition');
  if ((kind === 'service' || kind === 'postgres') && circumstances.hasClockFaults === true)
    actions.push('clock');
  if (kind === 'service') actions.push(draining ? 'undrain' : 'drain');
  return actions.map((act) => {
    const [body, options] = settings[act];
    return {
      act,
      body,
      command: `npx tristate process ${body.act} ${name}${options}`,
      request: `POST /api/processes/${name} ${JSON.stringify(body)}`,
      obstacle: findObstacle(act, node, circumstances),
    };
  });
}

/** A cut or a partition with the chosen processes. A cut without any isolates its process. */
export function actionWith(
  act: GroupAction,
  name: string,
  others: readonly string[],
): Pick<NodeAction, 'body' | 'command'> {
  const command = `npx tristate process ${act} ${name}`;
  if (act === 'partition')
    return { body: { act, forMs, with: others }, command: [command, ...others].join(' ') };
  if (others.length === 0) return { body: { act, forMs }, command };
  return { body: { act, forMs, from: others }, command: `${command} --from ${others.join(',')}` };
}

function findObstacle(
  act: NodeAction['act'],
  { name, kind, member }: ShopNode,
  { isOperator, canSignalServers, instances }: Circumstances,
): Obstacle | undefined {
  if (!isOperator) return 'operatorNeeded';
  if ((kind !== 'service' || act === 'keepDown') && !canSignalServers) return 'launcherNeeded';
  if (act !== 'drain') return undefined;
  if (member === undefined) return 'drainNeedsStage10';
  const others = instances.filter(
    (one) => one.name !== name && one.member === 'alive' && one.draining !== true,
  );
  return others.length === 0 ? 'lastInstance' : undefined;
}
