import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { visitors, type Frame, type ShopNode } from '#contract/console/live.js';
import { useSignal, type Signal } from '@preact/signals';
import type { Counts } from '#contract/console/pulse.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { count } from '../shell/language.js';
import { frame, shop } from '../shell/live.js';
import { useSize, type Size } from '../theatre/use-size.js';
import { linksOf } from './architecture.js';
import { ChosenNode } from './chosen-node.js';
import { connectNodes, type Ribbon } from './connect-nodes.js';
import { shownStep } from './follow.js';
import { FollowButton, FollowedOrder, followedGid } from './follow-panel.js';
import { Lines } from './lines.js';
import { NodeButton } from './node-button.js';
import { placeNodes, type Box } from './place-nodes.js';
import { isStill } from './still.js';
import { texts } from './texts.js';
import { callsOfDot, selectedName, takeovers, traffic } from './traffic.js';
import { TrafficCanvas } from './traffic-canvas.js';
import { isFromVisitors, rateOf } from './traffic-counts.js';
import { TrafficSwitch } from './traffic-switch.js';
import { TrafficTable } from './traffic-table.js';
import { isExported } from '../shell/exported.js';

/** Below this width in rem, the processes are a list. */
const minPictureWidth = 42;
const maxAnnounced = 2;

export function Screen() {
  const t = texts();
  const ref = useRef<HTMLDivElement>(null);
  const size = useSize(ref);
  const latest = frame.value;
  const minHeight = useSignal('0');
  const isRunning = isExported || shop.value?.stage !== undefined;
  const hasShop = isRunning && latest !== undefined;
  const isList = size !== undefined && size.width < minPictureWidth * size.rem;
  return (
    <div class="topology">
      <h1 class="unseen">{t.heading}</h1>
      <div class={isList ? 'processes list' : 'processes'} ref={ref} style={{ minHeight: minHeight.value }}>
        {!hasShop && <p class="muted">{isRunning ? t.loading : t.noShop}</p>}
        {hasShop && size !== undefined && !isList && (
          <ShopPicture frame={latest} size={size} minHeight={minHeight} />
        )}
        {hasShop && isList && <ProcessList frame={latest} />}
      </div>
      {hasShop && <Below frame={latest} />}
      <TrafficTable />
    </div>
  );
}

interface ShopPictureProps {
  readonly frame: Frame;
  readonly size: Size;
  /** The page scrolls if the window is too small. */
  readonly minHeight: Signal<string>;
}

/** Processes in columns, with their calls between them. */
function ShopPicture({ frame: { nodes, links }, size, minHeight }: ShopPictureProps) {
  const names = nodes.map(({ name, service }) => `${service} ${name}`).join();
  const pairs = links.map((link) => link.join(' ')).join();
  const { width, height, rem } = size;
  // Only a change of the shop moves anything, and not each frame.
  const placement = useMemo(
    () => placeNodes([{ name: visitors, service: visitors }, ...nodes], size),
    [names, width, height, rem],
  );
  const ribbons = useMemo(
    () =>
      connectNodes(
        placement,
        linksOf(
          nodes.map(({ service }) => service),
          links,
        ),
        rem,
      ),
    [placement, pairs],
  );
  useLayoutEffect(() => {
    minHeight.value = `${placement.minHeight}px`;
    return () => (minHeight.value = '0');
  }, [placement.minHeight]);
  const boxOf = (name: string): Box | undefined => placement.nodes.find((node) => node.name === name)?.box;
  return (
    <div class="picture" style={{ height: `${placement.height}px` }}>
      <Lines {...{ placement, ribbons, width, rem }} />
      {!isStill.value && (
        <TrafficCanvas ribbons={ribbons} width={width} height={placement.height} rem={rem} />
      )}
      <Corner />
      <Legend ribbons={ribbons} hasMachines={nodes.some(({ machine }) => machine !== undefined)} />
      <Visitors box={boxOf(visitors)} />
      {nodes.map((node) => (
        <NodeButton key={node.name} node={node} box={boxOf(node.name)} isActive={isInStep(node)} />
      ))}
    </div>
  );
}

function isInStep({ name }: ShopNode): boolean {
  const step = shownStep.value;
  return step !== undefined && (step.from === name || step.to === name);
}

/** The free corner above the visitors has their switch, and announces takeovers. */
function Corner() {
  const t = texts();
  return (
    <div class="corner">
      {!isExported && <TrafficSwitch />}
      <div role="status">
        {takeovers.value.slice(0, maxAnnounced).map(({ name, role, former }) => (
          <p key={name} class="takeover">
            {t.takeovers[role](name, former)}
          </p>
        ))}
      </div>
    </div>
  );
}

function Legend({
  ribbons,
  hasMachines,
}: {
  readonly ribbons: readonly Ribbon[];
  readonly hasMachines: boolean;
}) {
  const hasWatchers = ribbons.some(({ kind }) => kind !== 'call');
  if (!hasWatchers && !hasMachines) return null;
  return (
    <ul class="line-legend">
      {hasMachines && <li class="gauge">{texts().gauge}</li>}
      {Object.entries(hasWatchers ? texts().lines : {}).map(([kind, name]) => (
        <li key={kind} class={kind}>
          {name}
        </li>
      ))}
    </ul>
  );
}

function Visitors({ box }: { readonly box?: Box | undefined }) {
  const t = texts();
  const style = box && {
    left: `${box.x}px`,
    top: `${box.y}px`,
    width: `${box.width}px`,
    height: `${box.height}px`,
  };
  return (
    <p class="node visitors" {...(style !== undefined && { style })}>
      <b>{t.visitors}</b>
      <span>{t.perSecond(count(rateOf(traffic.value, isFromVisitors)))}</span>
    </p>
  );
}

function ProcessList({ frame: { nodes } }: { readonly frame: Frame }) {
  return (
    <>
      <Corner />
      <Visitors />
      {nodes.map((node) => (
        <NodeButton key={node.name} node={node} isActive={isInStep(node)} />
      ))}
    </>
  );
}

/** The chosen process or the followed order, and the meaning of the dots. */
function Below({ frame: { nodes } }: { readonly frame: Frame }) {
  const t = texts();
  const gid = followedGid();
  const selected = nodes.find(({ name }) => name === selectedName.value);
  return (
    <footer class="below-picture">
      {gid !== undefined ? (
        <FollowedOrder gid={gid} />
      ) : selected !== undefined ? (
        <ChosenNode key={selected.name} node={selected} />
      ) : (
        <p class="observed muted">{isExported ? t.chooseRecorded : t.choose}</p>
      )}
      <Totals />
      {gid === undefined && !isExported && <FollowButton />}
    </footer>
  );
}

const outcomes = ['success', 'failure', 'timeout'] as const;

/** Requests of the visitors by outcome, which explain the shapes of the dots too. */
function Totals() {
  const t = texts();
  const names = { success: t.answered, failure: t.refused, timeout: t.unanswered };
  const requests = [...traffic.value.totals.values()].filter(isFromVisitors);
  const sum = (outcome: keyof Counts): number =>
    requests.reduce((total, one) => total + one.counts[outcome], 0);
  return (
    <ul class="outcome-counts" title={t.requests} aria-label={t.requests}>
      {outcomes.map((outcome) => (
        <li key={outcome}>
          <OutcomeMark outcome={outcome} /> {names[outcome]}{' '}
          <b data-requests={outcome}>{count(sum(outcome))}</b>
        </li>
      ))}
      {!isStill.value && <li class="muted">{t.scale(callsOfDot.value)}</li>}
    </ul>
  );
}
