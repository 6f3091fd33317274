import { visitors, type ShopNode } from '#contract/console/live.js';
import type { Outcome } from '#contract/console/attempt-outcome.js';
import type { NodeState } from '#contract/console/pulse.js';
import { busyPercent, isMachineFull } from '#contract/machines.js';
import { setParameters } from '../shell/address.js';
import { availability, faults } from '../shell/live.js';
import { networkTexts } from './action-texts.js';
import { chosenGroup, toggleMember } from './chosen-group.js';
import { shownStep } from './follow.js';
import type { Box, PlacedNode } from './place-nodes.js';
import { leadingRoleOf } from './takeovers.js';
import { describeMachine, describeNode, texts } from './texts.js';
import { selectedName, sides, takeovers, traffic } from './traffic.js';
import { rateOf, recentMean } from './traffic-counts.js';

/** The states have the marks of the outcomes. */
export const markOfState = {
  responding: 'success',
  down: 'failure',
  silent: 'timeout',
} as const satisfies Readonly<Record<NodeState, Outcome>>;

interface NodeButtonProps {
  readonly node: ShopNode;
  /** Absent in a list. */
  readonly place?: PlacedNode | undefined;
}

export const styleOf = (box: Box | undefined): string =>
  box === undefined ? '' : `left:${box.x}px;top:${box.y}px;width:${box.width}px;height:${box.height}px`;

export function NodeButton({ node, place }: NodeButtonProps) {
  const { name, service, state, lease } = node;
  const group = chosenGroup.value;
  const isSelected = selectedName.value === name;
  // While an order is replayed step by step, highlight the sender and the receiver of the current step.
  const isActive = [shownStep.value?.from, shownStep.value?.to].includes(name);
  const side = sides.value.get(name);
  const latencyMs = recentMean(traffic.value, name, 'latencyMs');
  const cpuPercent = recentMean(traffic.value, name, 'cpuPercent');
  const rate = rateOf(
    traffic.value,
    ({ from, to }) => to === name && (from === 'nginx' || from === visitors),
  );
  const isCause = availability.value?.causes.some(({ parts }) => parts.some((one) => one.name === name));
  const role = leadingRoleOf(node);
  const isNew =
    role !== undefined && node.waitsFor === undefined && takeovers.value.some((one) => one.name === name);
  // Nothing else shows these faults, since the process responds.
  const fault = faults.value.find(
    ({ verb = '', where }) => where === name && ['slow', 'fail', 'delay', 'cut', 'clock'].includes(verb),
  );
  const text = isNew
    ? texts().newRoles[role]
    : describeNode(node, { latencyMs, cpuPercent, rate }, fault?.what);
  // In `0.4.0+wrong`, the release name is `wrong`. A version without a plus sign has no release name.
  const { version = '', canaryPercent } = node;
  const releaseName = version.split('+')[1];
  const release =
    canaryPercent === undefined ? releaseName : `${releaseName ?? version} · ${canaryPercent} %`;
  return (
    <button
      type="button"
      class={`node ${markOfState[state]}${isActive ? ' active' : ''}${place?.isRow ? ' row' : ''}`}
      aria-pressed={isSelected || group?.others.includes(name) === true}
      data-node={name}
      data-cause={isCause ? '' : undefined}
      data-side={side}
      data-state={state}
      data-lease={state === 'responding' ? lease : undefined}
      data-waits={state === 'responding' ? node.waitsFor : undefined}
      data-disturbed={(fault ?? node.ejected) && ''}
      data-full={node.machine && state === 'responding' && isMachineFull(node.machine) ? '' : undefined}
      title={node.machine && describeMachine(node.machine)}
      data-leader={role && (isNew ? 'new' : 'known')}
      onClick={() =>
        group === undefined
          ? setParameters({ select: isSelected ? undefined : name })
          : toggleMember(group, node)
      }
      style={styleOf(place?.box)}
    >
      {place?.isRow && <i class="unseen">{service}</i>}
      <b>{place?.isRow ? name.slice(service.length + 1) : name}</b>
      <span>{text}</span>
      {release !== undefined && <i class="release">{release}</i>}
      {side !== undefined && (
        <i class="side" role="img" aria-label={networkTexts().side(side)} title={networkTexts().side(side)}>
          {side}
        </i>
      )}
      {node.machine && state !== 'down' && (
        <i class="machine-gauge" style={`--busy:${busyPercent(node.machine)}%`} />
      )}
    </button>
  );
}
