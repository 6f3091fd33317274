import { Failure } from '#client/failure.js';
import type { RemoteTransport } from '#contract/choices.js';
import type { Values } from './topology.js';

/** Why the services of a stage cannot use a transport; undefined if they can. */
export function transportObjection(
  { services, stage }: Values,
  transport: RemoteTransport,
): string | undefined {
  if (services.monolith.replicas > 0)
    return `The services of stage ${stage.number} share one process and call each other directly: --transport needs stage 9 or 10.`;
  if (transport === 'rest' && services.coordinator.replicas > 0)
    return `The coordinator of stage ${stage.number} supports only grpc and rpc: choose one of them, or stage 9.`;
  return undefined;
}

/** The values of a stage whose services use this transport. */
export function withTransport(values: Values, transport: RemoteTransport): Values {
  const objection = transportObjection(values, transport);
  if (objection !== undefined) throw new Failure(objection);
  return { ...values, transport };
}
