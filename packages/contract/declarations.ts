import { z } from 'zod';
import { declared } from '#generated/declarations.js';
import { isApplication, type ServiceName } from './service-names.js';

/** The facts that all processes know about a service: a part of its entry in `services` of the values. */
export interface Declaration {
  /** Paths that nginx passes to it, each with all paths below it. With `$` at the end: only that path. */
  readonly routes?: readonly string[] | undefined;
  /** Services whose API it may call. */
  readonly calls?: readonly ServiceName[] | undefined;
  /** Whether it executes branches of transactions. */
  readonly participant?: boolean | undefined;
  /** Its action that becomes a branch of every order. The branches of the built-in services are in the order's code. */
  readonly orderBranch?: string | undefined;
  /** Sorts the added branches of an order: lower numbers run first, and equal numbers in alphabetical order. Default: 0. */
  readonly orderBranchPosition?: number | undefined;
  /** The longest silence of an added service that nginx waits for, before or within a response. */
  readonly timeoutMs?: number | undefined;
}

export type Declarations = Readonly<Record<ServiceName, Declaration>>;

/** Those of values.yaml, which the build copies. */
export const builtInDeclarations: Declarations = declared;

export const serviceNamePattern = /^[a-z][a-z0-9]*(-[a-z][a-z0-9]*)*$/;

/** TRISTATE_SERVICES. What it omits of a built-in service stays as in values.yaml. */
export const declarationsSchema = z
  .record(
    z.string().regex(serviceNamePattern),
    z.strictObject({
      // They become a part of nginx's configuration.
      routes: z.array(z.string().regex(/^(\/[\w.-]+)+\$?$/)).optional(),
      calls: z.array(z.string()).optional(),
      participant: z.boolean().optional(),
      orderBranch: z.string().min(1).optional(),
      orderBranchPosition: z.int().optional(),
      timeoutMs: z.int().positive().optional(),
    }),
  )
  .transform((given): Declarations =>
    Object.fromEntries(
      Object.keys({ ...builtInDeclarations, ...given }).map((service) => [
        service,
        { ...builtInDeclarations[service], ...given[service] },
      ]),
    ),
  );

/** The services whose declarations meet a condition, in alphabetical order. */
export function servicesWhere(
  declarations: Declarations,
  isMet: (declaration: Declaration, service: ServiceName) => boolean,
): ServiceName[] {
  return Object.entries(declarations)
    .filter(([service, declaration]) => isMet(declaration, service))
    .map(([service]) => service)
    .sort();
}

export function participantsOf(declarations: Declarations): ServiceName[] {
  return servicesWhere(declarations, ({ participant }) => participant === true);
}

/** @throws Error if the declaration of a service names an action that is not among those of its handlers */
export function requireDeclaredActions(
  declarations: Declarations,
  service: ServiceName,
  actions: readonly string[],
): void {
  const orderBranch = declarations[service]?.orderBranch;
  if (orderBranch === undefined || actions.includes(orderBranch)) return;
  throw new Error(
    `services.${service}.orderBranch is ${orderBranch}, but the actions of its handlers are: ${actions.join(', ') || 'none'}`,
  );
}

/** The connections that follow from the declarations of the running applications, for pictures of the shop. */
export function declaredLinks(
  declarations: Declarations,
  running: readonly ServiceName[],
): [from: string, to: string][] {
  const present = new Set([...running, 'nginx', 'postgres']);
  return [...new Set(running)]
    .filter(isApplication)
    .flatMap((service) => {
      const { routes = [], calls = [], participant = false } = declarations[service] ?? {};
      const links = calls.map((callee): [string, string] => [service, callee]);
      if (routes.length > 0) links.push(['nginx', service]);
      if (participant) links.push(['coordinator', service], [service, 'postgres']);
      return links;
    })
    .filter((link) => link.every((end) => present.has(end)));
}

/** Actions by service. The branches run in the order of the keys. */
export type AddedBranches = Readonly<Record<ServiceName, string>>;

/** The branches that an order gets besides its own three; undefined if there are none. */
export function addedBranchesOf(declarations: Declarations): AddedBranches | undefined {
  const positionOf = (service: ServiceName): number => declarations[service]?.orderBranchPosition ?? 0;
  const added = Object.keys(declarations)
    .sort()
    .sort((left, right) => positionOf(left) - positionOf(right))
    .flatMap((service) => {
      const action = declarations[service]?.orderBranch;
      return action === undefined ? [] : [[service, action] as const];
    });
  return added.length === 0 ? undefined : Object.fromEntries(added);
}
