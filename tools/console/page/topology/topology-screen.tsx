import { useMemo, useRef } from 'preact/hooks';
import { visitors, type Frame } from '#contract/console/live.js';
import type { Counts } from '#contract/console/pulse.js';
import { OutcomeMark } from '../parts/outcome-mark.js';
import { StrategiesLink } from '../parts/strategies-link.js';
import { parameter } from '../shell/address.js';
import { RecordingCaption, RecordingChoice } from '../shell/exported-parts.js';
import { FaultBar } from '../shell/fault-bar.js';
import { count } from '../shell/language.js';
import { faults, frame, shop } from '../shell/live.js';
import { useSize, type Size } from '../theatre/use-size.js';
import { linksOf, watched } from './architecture.js';
import { ChosenNode } from './chosen-node.js';
import { connectNodes } from './connect-nodes.js';
import { FollowButton, FollowedOrder, followedGid } from './follow-panel.js';
import { bottomOf, rightOf } from './groups.js';
import { Lines } from './lines.js';
import { NodeButton, styleOf } from './node-button.js';
import { placeNodes, type Box, type PlacedNode } from './place-nodes.js';
import { findBrokenLinks, isCut } from './sides.js';
import { isStill } from './still.js';
import { texts } from './texts.js';
import { callsOfDot, selectedName, sides, takeovers, traffic } from './traffic.js';
import { TrafficCanvas } from './traffic-canvas.js';
import { isFromVisitors, rateOf } from './traffic-counts.js';
import { TrafficSwitch } from './traffic-switch.js';
import { TrafficTable } from './traffic-table.js';
import { isExported } from '../shell/exported.js';

/** Below this width in rem, the processes are a list. */
const minPictureWidth = 42;
/** Minimum width in rem of the picture's two left corners, which hold the controls and the list of faults. */
const minCornerWidth = 12;
const maxAnnounced = 2;

export function Screen() {
  const t = texts();
  const ref = useRef<HTMLDivElement>(null);
  const size = useSize(ref);
  const latest = frame.value;
  const isRunning = isExported || shop.value?.stage !== undefined;
  const hasShop = isRunning && latest !== undefined;
  const isList = size !== undefined && size.width < minPictureWidth * size.rem;
  return (
    <div class="topology">
      <h1 class="unseen">{t.heading}</h1>
      <div class={isList ? 'processes list' : 'processes'} ref={ref}>
        {!hasShop && <p class="muted">{isRunning ? t.loading : t.noShop}</p>}
        {hasShop && size !== undefined && !isList && <ShopPicture frame={latest} size={size} />}
        {hasShop && isList && <Corner />}
        {hasShop && isList && <Nodes nodes={latest.nodes} />}
      </div>
      {(!hasShop || isList) && <FaultBar />}
      {hasShop && <Below frame={latest} />}
      <TrafficTable />
    </div>
  );
}

/** Processes in columns, with their calls between them. */
function ShopPicture({ frame: { nodes, links }, size }: { readonly frame: Frame; readonly size: Size }) {
  const names = nodes.map(({ name, service }) => `${service} ${name}`).join();
  const { rem } = size;
  // Only a change of the shop moves anything, and not each frame.
  const placement = useMemo(
    () => placeNodes([{ name: visitors, service: visitors }, ...nodes], size),
    [names, size],
  );
  const { width, height, scale, minHeight } = placement;
  const placeOf = (name: string): PlacedNode | undefined =>
    placement.nodes.find((node) => node.name === name);
  const ribbons = useMemo(() => {
    const serviceOf = (name: string): string => placeOf(name)?.service ?? '';
    const cut = faults.value
      .filter(isCut)
      .flatMap(({ where, from = [] }) => from.map((other) => [serviceOf(where), serviceOf(other)] as const));
    const services = nodes.map(({ service }) => service);
    const isBroken = findBrokenLinks(sides.value, faults.value);
    return connectNodes(placement, linksOf(services, links, cut), rem, isBroken);
  }, [placement, links.join(), faults.value.map(({ id }) => id).join()]);
  // The areas above and below the boxes of the visitors and nginx are free, except for the line to the control plane.
  // The upper area shows the controls and the legend, and the lower area lists the active faults.
  const door = (placeOf('nginx') ?? placement.nodes[0])?.box ?? { x: 0, y: 0, width, height };
  const above = { x: 0, y: 0, width: Math.max(rightOf(door), minCornerWidth * rem), height: door.y };
  const floor = placeOf('control-plane')?.box.y ?? height;
  const below = { x: 0, y: bottomOf(door), width: above.width - rem, height: floor - bottomOf(door) };
  return (
    <div style={`height:${minHeight}px`}>
      <div class="picture" style={`width:${width}px;height:${height}px;scale:${scale}`}>
        <Lines {...{ placement, ribbons, rem }} />
        {!isStill.value && <TrafficCanvas {...{ ribbons, width, height, rem }} />}
        <Corner box={above} />
        <div class="corner" style={styleOf(below)}>
          <FaultBar />
        </div>
        <Nodes nodes={nodes} placeOf={placeOf} />
      </div>
    </div>
  );
}

/**
 * The top left corner of the diagram. It has the switch for simulated traffic (or the choice of a recording), the
 * legend for network partitions, and notices about newly elected leaders and primaries.
 */
function Corner({ box }: { readonly box?: Box | undefined }) {
  const t = texts();
  const letters = [...new Set(sides.value.values())].sort();
  return (
    <div class="corner" style={styleOf(box)}>
      {isExported ? <RecordingChoice /> : <TrafficSwitch />}
      <ul class="line-legend">
        {letters.length > 0 && (
          <li>
            {letters.map((letter) => (
              <i key={letter} class="side" data-side={letter}>
                {letter}
              </i>
            ))}
            {t.sides}
          </li>
        )}
        {(letters.length > 0 || faults.value.some(isCut)) && <li class="broken">{t.lines.broken}</li>}
      </ul>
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

function Legend({ nodes }: Pick<Frame, 'nodes'>) {
  const { lines, gauge } = texts();
  return (
    <ul class="line-legend node-actions">
      <li class="call">{lines.call}</li>
      {nodes.some(({ service }) => service in watched) && <li class="watch">{lines.watch}</li>}
      {nodes.some(({ machine }) => machine) && <li class="gauge">{gauge}</li>}
      {parameter('present') === undefined && (
        <li>
          <StrategiesLink />
        </li>
      )}
    </ul>
  );
}

interface NodesProps extends Pick<Frame, 'nodes'> {
  /** Returns a node's position in the diagram. Absent in a narrow window, where the nodes are shown as a plain list. */
  readonly placeOf?: (name: string) => PlacedNode | undefined;
}

function Nodes({ nodes, placeOf }: NodesProps) {
  const t = texts();
  return (
    <>
      <p class="node visitors" style={styleOf(placeOf?.(visitors)?.box)}>
        <b>{t.visitors}</b>
        <span>{t.perSecond(count(rateOf(traffic.value, isFromVisitors)))}</span>
      </p>
      {nodes.map((node) => (
        <NodeButton key={node.name} node={node} place={placeOf?.(node.name)} />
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
        <>
          {isExported ? <RecordingCaption /> : <p class="observed muted">{t.choose}</p>}
          <Legend nodes={nodes} />
        </>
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
