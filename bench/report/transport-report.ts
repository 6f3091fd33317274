import { warmUpClients } from '../order/order-bench.js';
import type { TransportBenchResult, TransportFigures } from '../transport/transport-result.js';
import {
  describeMachineOf,
  describeRounds,
  spreadOfRatios,
  sumOf,
  tableOf,
  warnOfAnswers,
  type Report,
  type Table,
} from './section.js';

/** Services, without the database and nginx: the transport changes nothing there. */
const services = ['order', 'inventory', 'account', 'coordinator'];

export function transportReport(result: TransportBenchResult): Report {
  const { orders, calls } = result;
  const grpcUs = calls.find(({ transport }) => transport === 'grpc')?.totalUs ?? NaN;
  return [
    describeMachineOf(result),
    transportTable(result),
    tableOf('Time of a call between two processes without a database, one call after the other.', calls, {
      'single call': ({ transport }) => (transport === 'http' ? 'HTTP with JSON' : transport),
      µs: ({ totalUs }) => totalUs.toFixed(0),
      'to gRPC': ({ totalUs }) => (totalUs / grpcUs).toFixed(2),
    }),
    ...orders.map((one) => warnOfAnswers(`stage ${one.stage}, ${one.transport}`, 201, one.otherAnswers)),
  ];
}

function transportTable(result: TransportBenchResult): Table {
  const { orders } = result;
  const grpcOf = ({ stage }: TransportFigures): TransportFigures | undefined =>
    orders.find((one) => one.stage === stage && one.transport === 'grpc');
  const sharesOfLimit = (one: TransportFigures | undefined): number[] =>
    one?.rounds.map(({ ordersPerSecond, limitPerSecond }) => ordersPerSecond / limitPerSecond) ?? [];
  const method =
    `Orders of ${warmUpClients} clients. *÷ gRPC* compares the rates after dividing each by that of pgbench in the same round. ` +
    `The CPU time is that of the services that call each other. ${describeRounds(orders[0]?.rounds.length ?? 0, result)}`;
  return tableOf(method, orders, {
    stage: ({ stage }) => stage,
    transport: ({ transport }) => transport,
    'orders/s': (one) => one.ordersPerSecond.toFixed(0),
    '÷ gRPC': (one) =>
      one === grpcOf(one) ? '1' : spreadOfRatios(sharesOfLimit(one), sharesOfLimit(grpcOf(one))),
    'p50 ms': (one) => one.p50Ms.toFixed(1),
    'CPU ms an order': (one) => sumOf(services.map((service) => one.cpuMsPerOrder[service] ?? 0)).toFixed(2),
  });
}
