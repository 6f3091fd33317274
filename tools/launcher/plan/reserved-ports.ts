/** The ports that the user chooses. They look free until their processes start, so a probe cannot detect a conflict. */
import { Failure } from '#client/failure.js';

import { readInspectedService } from './inspected-service.js';
import { publicPorts } from './plan.js';
import { probePort } from '../system/ports.js';
import type { Values } from './topology.js';
import { countInstances } from './values/canaries.js';
import { servicesOf } from './values/declared-services.js';

/** The public ports and the inspector ports, which a search for free ports must skip. */
export function reservedPorts(values: Values, port: number): number[] {
  return [...publicPorts(values, port), ...inspectorPorts(values)];
}

/** Throws a Failure if the shop, the console and the inspectors do not all have different ports. */
export function refuseOverlappingPorts(values: Values, port: number, consolePorts: readonly number[]): void {
  const shopPorts = publicPorts(values, port);
  if (shopPorts.some((shopPort) => consolePorts.includes(shopPort)))
    throw new Failure(
      `The instances need the ports ${port} to ${shopPorts.at(-1)}. Choose a --console-port outside of them.`,
    );
  const inspectors = inspectorPorts(values);
  for (const [owner, ports] of Object.entries({ shop: shopPorts, console: consolePorts })) {
    const shared = inspectors.find((inspector) => ports.includes(inspector));
    if (shared !== undefined)
      throw new Failure(
        `The inspector cannot use port ${shared}, because the ${owner} needs it. ` +
          `Choose another: --inspect ${readInspectedService().name}:PORT.`,
      );
  }
}

/**
 * Throws a Failure if an inspector port is taken, because Node would only log that, and run without its inspector.
 * Otherwise it prints the address of each inspector.
 */
export async function announceInspectors(values: Values, print: (line: string) => void): Promise<void> {
  const { name } = readInspectedService();
  const ports = inspectorPorts(values);
  if (ports.length === 0) return;
  for (const port of ports)
    if ((await probePort(port)) !== 'free')
      throw new Failure(`The inspector cannot use port ${port}. Choose another: --inspect ${name}:PORT.`);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  print(`Attach a debugger to each instance of ${name}: ${addresses.join(', ')}`);
}

function inspectorPorts(values: Values): number[] {
  const { name, firstPort } = readInspectedService();
  const inspected = servicesOf(values).find(([service]) => service === name)?.[1];
  if (inspected === undefined) return [];
  return Array.from({ length: countInstances(inspected) }, (_, index) => firstPort + index);
}
