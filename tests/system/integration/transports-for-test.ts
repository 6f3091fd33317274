import type { Callers } from '#service-kit/auth/callers.js';
import { KnownCallees } from '#service-kit/balancing/known-callees.js';
import type { ServiceClients } from '#service-kit/calls/service-clients.js';
import type { ServiceServer } from '#service-kit/calls/service-server.js';
import { GrpcClients } from '#service-kit/grpc/grpc-client.js';
import { GrpcServer } from '#service-kit/grpc/grpc-server.js';
import type { Metrics } from '#service-kit/metrics/metrics.js';
import { RpcClients } from '#service-kit/rpc/rpc-clients.js';
import { RpcServiceServer } from '#service-kit/rpc/rpc-service-server.js';
import { newMetricsForTest, silent } from './postgres-for-test.js';

/** Transports with streams, for `describe.each`. */
export const transports = ['grpc', 'rpc'] as const;
export type StreamTransport = (typeof transports)[number];

export function newServerForTest(
  transport: StreamTransport,
  name: string,
  callers: Callers,
  metrics: Metrics = newMetricsForTest(),
): ServiceServer {
  return transport === 'rpc'
    ? new RpcServiceServer({ name, callers, metrics, logger: silent })
    : new GrpcServer(name, callers, metrics, silent);
}

/** @param addresses instances of the service `inventory` */
export function newClientsForTest(
  transport: StreamTransport,
  key: string,
  addresses: readonly string[] = [],
): ServiceClients {
  const Clients = transport === 'rpc' ? RpcClients : GrpcClients;
  const callees = new KnownCallees(new Map([['inventory', addresses]]), 'round-robin');
  return new Clients(key, newMetricsForTest(), callees, 'order-1');
}
