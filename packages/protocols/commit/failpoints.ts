import { phases, type Phase } from './phases.js';

/** Participants of an order in the simulations. A running shop takes its participants from their declarations. */
export const participantNames = ['inventory', 'account', 'order'] as const;
export type ParticipantName = string;

/** Record in the log of the coordinator; `decision` is commit or abort. */
export const loggedSteps = ['begin', 'pre-commit', 'decision', 'diverged', 'end'] as const;
export type LoggedStep = (typeof loggedSteps)[number];

export type CoordinatorPoint =
  | `coordinator.${LoggedStep | 'takeover'}.${'before-log' | 'after-log'}`
  | `coordinator.${Phase}.${'before-send' | 'after-receive'}`
  | `coordinator.execute.${'after-receive' | 'before-reply'}`;

/** The log write of a participant is the database transaction that the message requires. */
export type ParticipantPoint =
  `${ParticipantName}.${Phase}.${'after-receive' | 'before-log' | 'after-log' | 'before-reply'}`;

/**
 * Failpoints: one at each log write and each message of coordinator and participants. The name is
 * `PROCESS.STEP.MOMENT`, for example `coordinator.decision.after-log` or `inventory.prepare.before-reply`.
 */
export type Failpoint = CoordinatorPoint | ParticipantPoint;

export const faultActions = [
  'crash',
  'pause',
  'delay',
  'error',
  'drop-request',
  'drop-reply',
  'duplicate',
] as const;
export type FaultAction = (typeof faultActions)[number];

const coordinatorPoints: readonly CoordinatorPoint[] = [
  'coordinator.execute.after-receive',
  'coordinator.execute.before-reply',
  ...([...loggedSteps, 'takeover'] as const).flatMap(
    (step) => [`coordinator.${step}.before-log`, `coordinator.${step}.after-log`] as const,
  ),
  ...phases.flatMap(
    (phase) => [`coordinator.${phase}.before-send`, `coordinator.${phase}.after-receive`] as const,
  ),
];

/** The failpoints of the coordinator, or those of a participant with this name. */
export function failpointsOf(service: string): readonly Failpoint[] {
  if (service === 'coordinator') return coordinatorPoints;
  return phases.flatMap(
    (phase) =>
      [
        `${service}.${phase}.after-receive`,
        `${service}.${phase}.before-log`,
        `${service}.${phase}.after-log`,
        `${service}.${phase}.before-reply`,
      ] as const,
  );
}

/** All failpoints of an order with its three branches, beginning with those of the coordinator. */
export const failpoints: readonly Failpoint[] = ['coordinator', ...participantNames].flatMap(failpointsOf);

const known = new Set<string>(failpoints);

export function isFailpoint(name: string): name is Failpoint {
  return known.has(name);
}

/** Whether a shop has this failpoint if the name begins with one of its participants, which only that shop knows. */
export function hasFormOfFailpoint(name: string): name is Failpoint {
  const [service = ''] = name.split('.');
  return /^[a-z][a-z0-9-]*$/.test(service) && failpointsOf(service).some((point) => point === name);
}

/**
 * Actions that a failpoint supports. Only a message can be dropped or duplicated, and a log write is not a
 * message.
 */
export function actionsAt(point: Failpoint): readonly FaultAction[] {
  const moment = point.slice(point.lastIndexOf('.') + 1);
  const always = ['crash', 'pause', 'delay', 'error'] as const;
  if (moment === 'before-log' || moment === 'after-log') return always;
  const takesReply =
    moment === 'after-receive' &&
    point.startsWith('coordinator.') &&
    point !== 'coordinator.execute.after-receive';
  const drop = takesReply || moment === 'before-reply' ? 'drop-reply' : 'drop-request';
  return [...always, drop, 'duplicate'];
}
