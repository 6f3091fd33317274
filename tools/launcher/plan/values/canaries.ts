import { canaryDefaults, canaryName } from '#contract/canaries.js';
import type { ServiceName } from '#contract/service-names.js';
import type { CanaryValues, ServiceValues, Values } from './values.js';
import type { Complaint } from './complaint.js';

type Services = Pick<Values, 'services'>;
type Canary = CanaryValues & { readonly replicas: number; readonly percent: number };

/** Returns the canary of a service with its defaults, or undefined if it has no instances. */
export function canaryOf(service: ServiceValues | undefined): Canary | undefined {
  const canary = service?.canary && { ...canaryDefaults, ...service.canary };
  return canary?.replicas === 0 ? undefined : canary;
}

/** Counts the instances of a service, including its canary's instances. */
export function countInstances(service: ServiceValues): number {
  return service.replicas + (canaryOf(service)?.replicas ?? 0);
}

export function servicesWithCanary({ services }: Services): ServiceName[] {
  return Object.keys(services).filter((name) => canaryOf(services[name]) !== undefined);
}

/**
 * Returns an error for each canary that has an `image` but no `program`. The launcher cannot run images, so such a
 * canary would run the stable version.
 */
export function canariesWithoutProgram({ services }: Services): string[] {
  return servicesWithCanary({ services })
    .filter((name) => !services[name]?.canary?.program)
    .map(
      (name) =>
        `services.${name}.canary has only an image, which needs Kubernetes: set services.${name}.canary.program`,
    );
}

/**
 * Returns an error message, with its fix, for each canary that cannot run. The chart's _canaries.tpl has the same
 * checks.
 */
export function ofCanaries({ services }: Services): Complaint[] {
  return servicesWithCanary({ services }).flatMap((name) => {
    const key = `services.${name}.canary`;
    const { replicas, canary } = services[name] ?? {};
    if (replicas === 0)
      return {
        en: `${key} needs a service that runs, but services.${name}.replicas is 0: choose stage 9 or 10, or set ${key}.replicas to 0`,
        zh: `${key} 需要一个运行中的服务，但 services.${name}.replicas 是 0：请选择阶段 9 或 10，或把 ${key}.replicas 设为 0`,
      };
    if (!canary?.program && !canary?.image)
      return {
        en: `${key} names no version: set ${key}.program or ${key}.image, or set ${key}.replicas to 0`,
        zh: `${key} 没有指定版本：请设置 ${key}.program 或 ${key}.image，或把 ${key}.replicas 设为 0`,
      };
    if (canaryName(name) in services)
      return {
        en: `${key} has the same name as services.${canaryName(name)}: rename that service`,
        zh: `${key} 与 services.${canaryName(name)} 同名：请给那个服务改名`,
      };
    return [];
  });
}
