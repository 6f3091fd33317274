import { renderTable } from '#cli/text-table.js';
import type { TransportBenchResult, TransportFigures } from '../transport/transport-result.js';
import { warmUpClients } from '../order/order-bench.js';
import { describeRounds, type Table } from './section.js';

const transportHeader = [
  'stage',
  'transport',
  'orders/s',
  'of the limit',
  'to gRPC',
  'p50 ms',
  'CPU ms an order',
] as const;
const callHeader = ['single call', 'µs', 'to gRPC'] as const;

/** Services, without the database and nginx: the transport changes nothing there. */
const services = ['order', 'inventory', 'account', 'coordinator'];

function transportRows({ orders }: TransportBenchResult): string[][] {
  return orders.map((figures) => [
    String(figures.stage),
    figures.transport,
    figures.ordersPerSecond.toFixed(0),
    figures.ratio.toFixed(2),
    (figures.ratio / grpcRatio(orders, figures)).toFixed(2),
    figures.p50Ms.toFixed(1),
    serviceCpuMs(figures).toFixed(2),
  ]);
}

function grpcRatio(orders: readonly TransportFigures[], { stage }: TransportFigures): number {
  return orders.find((one) => one.stage === stage && one.transport === 'grpc')?.ratio ?? NaN;
}

function serviceCpuMs({ cpuMsPerOrder }: TransportFigures): number {
  return services.reduce((sum, service) => sum + (cpuMsPerOrder[service] ?? 0), 0);
}

function callRows({ calls }: TransportBenchResult): string[][] {
  const grpcUs = calls.find(({ transport }) => transport === 'grpc')?.totalUs ?? NaN;
  return calls.map(({ transport, totalUs }) => [
    transport === 'http' ? 'HTTP with JSON' : transport,
    totalUs.toFixed(0),
    (totalUs / grpcUs).toFixed(2),
  ]);
}

export function renderTransportReport(result: TransportBenchResult): string {
  const { machine, orders } = result;
  const others = orders.flatMap(({ stage, transport, otherAnswers }) =>
    Object.entries(otherAnswers).map(
      ([status, count]) => `! stage ${stage}, ${transport}: ${count} responses with ${status} instead of 201`,
    ),
  );
  return [
    `${machine.cpu}, ${machine.cores} cores, commit ${machine.commit}, load average ${machine.loadAverage}`,
    '',
    renderTable(transportHeader, transportRows(result)),
    '',
    renderTable(callHeader, callRows(result)),
    ...others,
    '',
  ].join('\n');
}

export function transportTable(result: TransportBenchResult): Table {
  const { orders } = result;
  return {
    method:
      `Orders of ${warmUpClients} clients over each transport, relative to gRPC at the same stage. The CPU time is that of ` +
      `the services that call each other. ${describeRounds(orders[0]?.rounds.length ?? 0, result)}`,
    columns: ['stage', 'transport', 'rate ÷ gRPC', 'CPU time ÷ gRPC'],
    rows: orders.map((figures) => {
      const grpc = orders.find(({ stage, transport }) => stage === figures.stage && transport === 'grpc');
      const ratios = grpc
        ? [figures.ratio / grpc.ratio, serviceCpuMs(figures) / serviceCpuMs(grpc)]
        : [NaN, NaN];
      return [String(figures.stage), figures.transport, ...ratios.map((ratio) => ratio.toFixed(2))];
    }),
  };
}

export function callTable(result: TransportBenchResult): Table {
  return {
    method: 'Time of a call between two processes without a database, one call after the other.',
    columns: callHeader,
    rows: callRows(result),
  };
}
