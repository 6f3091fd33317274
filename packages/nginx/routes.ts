import { builtInDeclarations, type Declarations } from '#contract/declarations.js';
import { isBuiltIn } from '#contract/service-names.js';

export interface Route {
  /** Regular expression of a location. */
  readonly pattern: string;
  readonly service: string;
}

/** The declared routes in the order in which nginx must try them: each before those that contain it. */
export function routesOf(declarations: Declarations = builtInDeclarations): Route[] {
  return Object.entries(declarations)
    .flatMap(([service, { routes = [] }]) => routes.map((path) => ({ path, service })))
    .sort((a, b) => b.path.length - a.path.length || (a.path < b.path ? -1 : 1))
    .map(({ path, service }) => ({ pattern: patternOf(path), service }));
}

function patternOf(path: string): string {
  return `^${path.replaceAll('.', '\\.')}${path.endsWith('$') ? '' : '(/|$)'}`;
}

/** Routes of customers have limits. The control plane has none, since it must work during an overload. */
export function isLimited({ pattern }: Route): boolean {
  return pattern.startsWith('^/api/');
}

export function limitedServices(declarations: Declarations | undefined): string[] {
  const limited = routesOf(declarations).filter(isLimited);
  return [...new Set(limited.map(({ service }) => service))].sort();
}

/** Whether the monolith has the modules of a service. It has no search: without that process, inventory lists products. */
export function isInMonolith(service: string): boolean {
  return isBuiltIn(service) && service !== 'search' && service !== 'database-failover';
}
