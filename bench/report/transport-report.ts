import type { TransportBenchResult, TransportFigures } from '../transport/transport-result.js';
import { warmUpClients } from '../order/order-bench.js';
import {
  describeMachineOf,
  describeRounds,
  gridOf,
  warnOfAnswers,
  type Report,
  type Table,
} from './section.js';

/** Services, without the database and nginx: the transport changes nothing there. */
const services = ['order', 'inventory', 'account', 'coordinator'];

function serviceCpuMs({ cpuMsPerOrder }: TransportFigures): number {
  return services.reduce((sum, service) => sum + (cpuMsPerOrder[service] ?? 0), 0);
}

export function transportReport(result: TransportBenchResult): Report {
  const { orders } = result;
  return [
    describeMachineOf(result),
    gridOf(orders, {
      stage: ({ stage }) => stage,
      transport: ({ transport }) => transport,
      'orders/s': (one) => one.ordersPerSecond.toFixed(0),
      'of the limit': (one) => one.ratio.toFixed(2),
      'to gRPC': (one) => dividedByGrpc(orders, one, ({ ratio }) => ratio),
      'p50 ms': (one) => one.p50Ms.toFixed(1),
      'CPU ms an order': (one) => serviceCpuMs(one).toFixed(2),
    }),
    callTable(result),
    ...orders.map((one) => warnOfAnswers(`stage ${one.stage}, ${one.transport}`, 201, one.otherAnswers)),
  ];
}

function dividedByGrpc(
  orders: readonly TransportFigures[],
  figures: TransportFigures,
  read: (figures: TransportFigures) => number,
): string {
  const grpc = orders.find(({ stage, transport }) => stage === figures.stage && transport === 'grpc');
  return (grpc ? read(figures) / read(grpc) : NaN).toFixed(2);
}

export function transportTable(result: TransportBenchResult): Table {
  const { orders } = result;
  return {
    method:
      `Orders of ${warmUpClients} clients over each transport, relative to gRPC at the same stage. The CPU time is that of ` +
      `the services that call each other. ${describeRounds(orders[0]?.rounds.length ?? 0, result)}`,
    ...gridOf(orders, {
      stage: ({ stage }) => stage,
      transport: ({ transport }) => transport,
      'rate ÷ gRPC': (one) => dividedByGrpc(orders, one, ({ ratio }) => ratio),
      'CPU time ÷ gRPC': (one) => dividedByGrpc(orders, one, serviceCpuMs),
    }),
  };
}

export function callTable({ calls }: TransportBenchResult): Table {
  const grpcUs = calls.find(({ transport }) => transport === 'grpc')?.totalUs ?? NaN;
  return {
    method: 'Time of a call between two processes without a database, one call after the other.',
    ...gridOf(calls, {
      'single call': ({ transport }) => (transport === 'http' ? 'HTTP with JSON' : transport),
      µs: ({ totalUs }) => totalUs.toFixed(0),
      'to gRPC': ({ totalUs }) => (totalUs / grpcUs).toFixed(2),
    }),
  };
}
