/**
 * Names of earlier releases, each with its current name. Everything that accepts a former name takes it from this table.
 * The chart's copy and the table in docs/reference/former-names.md are generated: `UPDATE=1 npm test -- former-names`.
 */
export const formerNames = {
  value: {
    'services.registry': 'services.control-plane',
    'services.supervisor': 'services.database-failover',
    'postgres.wires': 'postgres.networkFaults',
    'orders.maxUnderWay': 'orders.maxInFlight',
    'overload.ordersUnderWay': 'overload.ordersInFlight',
    'overload.readsUnderWay': 'overload.readsInFlight',
    'autoscaling.targetCpuPercent': 'autoscaling.targetCpu',
  },
  secret: {
    'registry.service-key': 'control-plane.service-key',
    'supervisor.service-key': 'database-failover.service-key',
    'supervisor.password': 'failover.password',
  },
  option: { '--wires': '--network-faults' },
  process: { registry: 'control-plane', supervisor: 'database-failover', wires: 'tcp-proxy' },
  field: { underPressure: 'overloaded' },
  metric: {
    requests_under_way: 'requests_in_flight',
    coordinator_messages_turned_away_total: 'coordinator_messages_rejected_total',
    participant_messages_turned_away_total: 'participant_messages_rejected_total',
    database_answers_not_believed_total: 'database_answers_discarded_total',
  },
  variable: {
    TRISTATE_GRPC_ADDRESS: 'TRISTATE_CALL_ADDRESS',
    TRISTATE_REGISTRY_URL: 'TRISTATE_CONTROL_PLANE_URL',
    TRISTATE_WIRES: 'TRISTATE_TCP_PROXIES',
    TRISTATE_ORDER_MAX_UNDER_WAY: 'TRISTATE_ORDER_MAX_IN_FLIGHT',
    TRISTATE_OVERLOAD_ORDERS_UNDER_WAY: 'TRISTATE_OVERLOAD_ORDERS_IN_FLIGHT',
    TRISTATE_OVERLOAD_READS_UNDER_WAY: 'TRISTATE_OVERLOAD_READS_IN_FLIGHT',
  },
} as const;

export type NameKind = keyof typeof formerNames;

/** The current name for a former one. Any other name is returned unchanged. */
export function currentName(kind: NameKind, name: string): string {
  const names: Readonly<Record<string, string>> = formerNames[kind];
  return Object.hasOwn(names, name) ? (names[name] ?? name) : name;
}

/**
 * The process among `known` that a name means. `registry-2` is `control-plane-2`, and `supervisor`, of which there was only
 * one, is the first database failover.
 */
export function currentProcess(name: string, known: readonly string[]): string {
  const current = name.replace(/^[a-z]+(?=$|-\d+$)/, (service) => currentName('process', service));
  if (current === name || known.includes(name)) return name;
  return known.includes(`${current}-1`) ? `${current}-1` : current;
}

export function formerNameNotice(former: string, current: string): string {
  return `${former} is deprecated, and still works. Use ${current} instead.`;
}
