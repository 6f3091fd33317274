import { clusterOfMember, shortClusterName } from '#contract/database/cluster-names.js';
import { count } from '../shell/language.js';
import { frame } from '../shell/live.js';
import { findCurve, type Ribbon } from './connect-nodes.js';
import { groupNodes, type Group } from './groups.js';
import { styleOf } from './node-button.js';
import type { Placement } from './place-nodes.js';
import { isStill } from './still.js';
import { texts } from './texts.js';
import { selectedName, traffic } from './traffic.js';
import { rateOf } from './traffic-counts.js';

interface LinesProps {
  readonly placement: Placement;
  readonly ribbons: readonly Ribbon[];
  readonly rem: number;
}

/** The architecture: a frame around the instances of each service, and the lines between the services. */
export function Lines({ placement, ribbons, rem }: LinesProps) {
  // Where two lines cross, the line that is drawn later interrupts the other line. Monitoring links are drawn first,
  // and links to databases last, so that the database links stay unbroken.
  const layerOf = ({ kind, services }: Ribbon): number =>
    kind === 'watch' ? -1 : Number(services[1].endsWith('postgres'));
  const layered = ribbons.toSorted((one, other) => layerOf(one) - layerOf(other));
  const trunks = [...new Set(layered.map(({ trunk }) => trunk))].map((name) =>
    ribbons.filter(({ trunk }) => trunk === name),
  );
  // Lines join on their way, so the calls of other services fade while a process is selected.
  const selected = placement.nodes.find(({ name }) => name === selectedName.value)?.service;
  const fade = ({ services, kind }: Ribbon): string =>
    selected === undefined || kind === 'broken' || services.includes(selected) ? '' : ' faded';
  return (
    <>
      {groupNodes(placement.nodes, rem).map(
        (group) => group.nodes.length > 1 && <GroupFrame key={group.service} {...group} />,
      )}
      <svg aria-hidden="true">
        {trunks.map((branches) => (
          <g key={branches[0]?.trunk}>
            {/* A gap in the lines below shows that they only cross. */}
            <path class="gap" d={branches.map(({ path }) => path).join('')} />
            {branches.map((ribbon) => (
              <path
                key={ribbon.path}
                class={ribbon.kind + fade(ribbon)}
                data-link={ribbon.services.join(' ')}
                d={ribbon.path}
              />
            ))}
          </g>
        ))}
        {ribbons.map((ribbon) => (
          <path
            key={ribbon.path}
            class={`arrowheads${fade(ribbon)}`}
            data-arrows={ribbon.services.join(' ')}
            d={ribbon.arrowheads}
          />
        ))}
        {ribbons.map((ribbon) => ribbon.label && <Label key={ribbon.path} {...ribbon} />)}
      </svg>
    </>
  );
}

/**
 * Draws the frame around a service's instances. For a PostgreSQL cluster, the title shows the database name and the
 * synchronous replication mode.
 */
function GroupFrame({ service, nodes: [{ name, titleHeight }], frame: box }: Group) {
  const t = texts();
  const database = shortClusterName(clusterOfMember(name));
  const mode = frame.value?.nodes.find((node) => node.name === name)?.synchronous;
  return (
    <p class="group" data-group={service} style={styleOf(box)}>
      {titleHeight > 0 && <b>{database === '' ? service : t.database(database)}</b>}
      {mode && t.modes[mode]}
    </p>
  );
}

/** Marks a broken link with a ×. Other links show their calls per second, but only while animation is switched off. */
function Label(ribbon: Ribbon) {
  if (ribbon.kind === 'broken')
    return (
      <text class="broken" {...ribbon.label}>
        ×
      </text>
    );
  if (!isStill.value) return null;
  const rate = rateOf(traffic.value, ({ from, to }) => findCurve([ribbon], from, to) !== undefined);
  return <text {...ribbon.label}>{rate > 0 && texts().perSecond(count(Math.ceil(rate)))}</text>;
}
