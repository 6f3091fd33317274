import { visitors } from '#contract/console/live.js';
import { count } from '../shell/language.js';
import { frame } from '../shell/live.js';
import { BrokenLinks } from './broken-links.js';
import type { Ribbon } from './connect-nodes.js';
import { groupNodes } from './groups.js';
import type { Placement } from './place-nodes.js';
import { isStill } from './still.js';
import { texts } from './texts.js';
import { traffic } from './traffic.js';
import { rateOf } from './traffic-counts.js';

interface LinesProps {
  readonly placement: Placement;
  readonly ribbons: readonly Ribbon[];
  readonly width: number;
  readonly rem: number;
}

/** The architecture: a frame around the instances of each service, and the lines between the services. */
export function Lines({ placement, ribbons, width, rem }: LinesProps) {
  const trunks = [...new Set(ribbons.map(({ trunk }) => trunk))].map((name) =>
    ribbons.filter(({ trunk }) => trunk === name),
  );
  return (
    <svg width={width} height={placement.height} aria-hidden="true">
      {groupNodes(placement.nodes, rem).map(
        ({ service, nodes, frame: box }) =>
          nodes.length > 1 && <rect key={service} {...box} rx={0.75 * rem} />,
      )}
      {trunks.map((branches) => (
        <g key={branches[0]?.trunk}>
          {/* A gap in the lines below shows that they only cross. */}
          <path class="gap" d={branches.map(({ path }) => path).join('')} />
          {branches.map(({ services, kind, path }) => (
            <path key={services.join()} class={kind} data-link={services.join(' ')} d={path} />
          ))}
        </g>
      ))}
      <BrokenLinks {...{ placement, rem }} />
      {isStill.value &&
        ribbons.map(
          ({ services, label }) =>
            label !== undefined && (
              <text key={services.join()} x={label.x} y={label.y}>
                <RibbonRate services={services} />
              </text>
            ),
        )}
    </svg>
  );
}

/** Replaces the dots where motion is unwanted. */
function RibbonRate({ services: [one, other] }: { readonly services: Ribbon['services'] }) {
  const services = new Map(frame.value?.nodes.map(({ name, service }) => [name, service]));
  services.set(visitors, visitors);
  const rate = rateOf(traffic.value, ({ from, to }) => {
    const pair = [services.get(from), services.get(to)];
    return pair.includes(one) && pair.includes(other);
  });
  return <>{rate === 0 ? '' : texts().perSecond(count(Math.ceil(rate)))}</>;
}
