import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import type { Topology } from '#contract/control/schemas.js';
import { serviceNames } from '#contract/service-names.js';
import { findName } from '#input/names.js';
import type { StateFolder } from '#launcher/state/state-folder.js';
import { callersOf } from '#contract/permissions.js';
import { KnownCallees } from '#service-kit/balancing/known-callees.js';
import type { CallResult, ServiceClients } from '#service-kit/calls/service-clients.js';
import { GrpcClients } from '#service-kit/grpc/grpc-client.js';
import { Metrics } from '#service-kit/metrics/metrics.js';
import { RpcClients } from '#service-kit/rpc/rpc-clients.js';
import { callableMethods, objectionTo, type CallableMethod } from './callable-methods.js';

export interface MethodCall {
  readonly service: string;
  /** As in the .proto file, in any case: `Quote`. */
  readonly method: string;
  readonly request: object;
  readonly deadlineMs: number;
}

export type CallReport = CallResult<unknown> & {
  readonly transport: 'grpc' | 'rpc';
  readonly tookMs: number;
};

const caller = 'lab';

/** Calls a method of a running shop, as one of the services that may call it. */
export async function callMethod(
  { service, method, request, deadlineMs }: MethodCall,
  { stage, processes }: Topology,
  state: StateFolder,
): Promise<CallReport> {
  const callable = findMethod(service, method);
  const objection = objectionTo(callable, request);
  if (objection !== undefined) throw new Failure(objection);
  const ofService = processes.filter((process) => process.service === service);
  const rpc = ofService.flatMap(({ rpcAddress }) => rpcAddress ?? []);
  const grpc = ofService.flatMap(({ grpcAddress }) => grpcAddress ?? []);
  const transport = rpc.length > 0 ? 'rpc' : 'grpc';
  const addresses = transport === 'rpc' ? rpc : grpc;
  if (addresses.length === 0)
    throw new Failure(
      `At stage ${stage}, no process ${service} has methods to call. Start a shop with \`tristate up --transport rpc\`.`,
    );
  const clients = newClients(transport, service, addresses, readKey(state, callable));
  const startedAtMs = performance.now();
  const known = serviceNames.find((name) => name === service);
  if (known === undefined) throw new Failure(`There is no service ${service}`);
  const deadlineAtMs = Date.now() + deadlineMs;
  const result = await clients.ask(known, callable.definition, callable.complete(request), deadlineAtMs);
  clients.close();
  return { ...result, transport, tookMs: performance.now() - startedAtMs };
}

function findMethod(service: string, name: string): CallableMethod {
  const ofService = callableMethods.filter(({ services }) => services.some((one) => one === service));
  if (ofService.length === 0) {
    const services = [...new Set(callableMethods.flatMap(({ services: names }) => names))].join(', ');
    throw new Failure(`${service} has no method to call. Choose one of ${services}.`);
  }
  const meant = findName(
    name,
    ofService.map((method) => method.name),
  );
  const found = ofService.find((method) => method.name === meant);
  if (found !== undefined) return found;
  throw new Failure(
    `${service} has no method ${name}. It has ${ofService.map((one) => one.name).join(', ')}.`,
  );
}

function readKey(state: StateFolder, { definition }: CallableMethod): string {
  const [service = ''] = callersOf(definition.path);
  return readFileSync(join(state.secretsFolder, service, 'service-key'), 'utf8').trim();
}

function newClients(
  transport: 'grpc' | 'rpc',
  service: string,
  addresses: readonly string[],
  key: string,
): ServiceClients {
  const callees = new KnownCallees(new Map([[service, addresses]]), 'round-robin');
  const metrics = new Metrics({ service: caller, process: caller });
  return new (transport === 'rpc' ? RpcClients : GrpcClients)(key, metrics, callees, caller);
}
