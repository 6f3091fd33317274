/** The built-in services, in the order in which their databases are created. The values may add others. */
export const serviceNames = [
  'account',
  'inventory',
  'order',
  'coordinator',
  'control-plane',
  'database-failover',
  'monolith',
  'search',
] as const;
export type BuiltInService = (typeof serviceNames)[number];

/** A key of `services` in the values. */
export type ServiceName = string;

export function isBuiltIn(service: ServiceName): service is BuiltInService {
  return serviceNames.some((name) => name === service);
}

/** Whether a service serves customers, in contrast to those that run the shop. */
export function isApplication(service: ServiceName): boolean {
  return !['coordinator', 'control-plane', 'database-failover'].includes(service);
}

/** The shop confirms no order without these services. */
export const neededServices: readonly ServiceName[] = ['account', 'inventory', 'coordinator', 'order'];

/** During an overload, the reads of all services leave CPU time to this service. */
export const firstServedService: ServiceName = 'order';

/** The context in which each service of the monolith keeps its data. */
export const contextOfService = { order: 'orders', inventory: 'inventory', account: 'account' } as const;
