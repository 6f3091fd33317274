import { builtInDeclarations, servicesWhere, type Declarations } from './declarations.js';
import { booksPrefix, branchPrefix, eventsPrefix, pricesPath } from './internal-paths.js';
import { isApplication, type ServiceName } from './service-names.js';

export type Rule = readonly [path: string, callers: readonly ServiceName[]];

/**
 * Who may call which gRPC service, or which REST route where services speak that, by the beginning of the path. The first
 * match counts, and everything else is refused. Money moves only on the word of the coordinator, or of the service that
 * records orders where there is none.
 */
export function rulesOf(declarations: Declarations): Rule[] {
  const declaredCallers = (callee: ServiceName): ServiceName[] =>
    servicesWhere(declarations, ({ calls = [] }) => calls.includes(callee));
  const applications = Object.keys(declarations).filter(isApplication);
  return [
    ['/tristate.participant.v1.Participant/Exchange', ['coordinator']],
    ['/tristate.participant.v1.Participant/CheckPayload', ['coordinator']],
    ['/tristate.participant.v1.Participant/ListErrors', ['control-plane']],
    // Served only without a coordinator.
    ['/tristate.participant.v1.Participant/Execute', ['order']],
    ['/tristate.coordinator.v1.Coordinator/Execute', declaredCallers('coordinator')],
    ['/tristate.coordinator.v1.Coordinator/CheckPayload', ['order']],
    ['/tristate.coordinator.v1.Coordinator/ReadLog', ['control-plane']],
    ['/tristate.coordinator.v1.Coordinator/Repair', ['control-plane']],
    ['/tristate.failover.v1.Failover/', ['database-failover']],
    ['/tristate.audit.v1.Audit/', ['control-plane', 'order']],
    ['/tristate.retention.v1.Retention/', ['control-plane', 'order']],
    [`${branchPrefix}/`, ['order']],
    [pricesPath, declaredCallers('inventory')],
    [`${booksPrefix}/`, ['order']],
    ['/tristate.control.v1.Control/', ['control-plane']],
    [`${eventsPrefix}/`, ['monolith', 'order']],
    // The control plane checks that each member reports only for its own service.
    [
      '/tristate.membership.v1.Membership/',
      servicesWhere(declarations, (_, name) => name !== 'control-plane'),
    ],
    // The API of a service is in the package of its name.
    ...applications.map((callee): Rule => [
      `/tristate.${callee.replaceAll('-', '_')}.`,
      declaredCallers(callee),
    ]),
  ];
}

export function findCallers(rules: readonly Rule[], path: string): readonly ServiceName[] {
  return rules.find(([prefix]) => path.startsWith(prefix))?.[1] ?? [];
}

/** The services that may call a method. */
export function callersOf(
  path: string,
  declarations: Declarations = builtInDeclarations,
): readonly ServiceName[] {
  return findCallers(rulesOf(declarations), path);
}
