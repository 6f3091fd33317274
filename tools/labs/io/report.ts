import type { EchoCount } from '../shared/echo/echo-client.js';
import type { IoEvent, ioLab, IoResult } from './lab.js';
import { modelNames, otherFiles, type Limit, type ModelName, type Refusal } from './io-models.js';
import type { LimitedModel, Measurement } from './measure-model.js';
import { counted } from '#pictures/counted.js';
import { alignColumns } from '#pictures/text-table.js';
import { tenth, whole } from '#pictures/figures.js';
import type { LabTexts } from '../shared/report/lab-report.js';

const models: Readonly<Record<ModelName, string>> = {
  blocking: 'a thread for each connection, which sleeps in `read`',
  'thread-pool': "a thread of libuv's pool for each connection, which sleeps in `read`",
  'busy-poll': 'one thread that tries to read each connection again and again',
  poll: 'one thread; each `poll` checks all connections',
  epoll: 'one thread; `epoll_wait` returns only connections with something to read',
  kqueue: 'the counterpart of `epoll` on macOS and BSD',
  io_uring: 'one thread; the system reads and writes, and `io_uring_enter` returns finished operations',
  node: "Node's own sockets: one event loop, on Linux with `epoll`",
};

export const ioTexts: LabTexts<(typeof ioLab)['params'], IoEvent, IoResult> = {
  summary: 'compare ways to wait for many connections: CPU, memory and context switches of each echo',
  params: {
    connections: 'numbers of open connections',
    models: 'ways to wait',
    seconds: 'duration of each measurement',
  },
  help: `Models:\n${modelNames.map((name) => `  ${name.padEnd(13)}${models[name]}`).join('\n')}`,
  steps: {
    'start-server': ({ model }) => `starting the server: ${model}`,
    measure: ({ model, connections }) => `measuring ${model} with ${counted(connections, 'connection')}`,
  },
  result: renderResult,
  verdicts: {
    echoes: describeEchoes,
    crash: ({ refusal }) => describeRefusal(refusal),
    cpu: ({ connections, min, max }) =>
      `With ${counted(connections, 'connection')}, an echo takes ${tenth(min.value)} µs of CPU with ${min.model}, and ${tenth(max.value)} µs with ${max.model}.`,
    idle: ({ connections, min, max }) =>
      `With ${counted(connections, 'connection')} and no message, ${max.model} uses ${percent(max.value)} of a core, and ${min.model} ${percent(min.value)}.`,
  },
};

export function describeEchoes({ echoes, wrong, missing }: Omit<EchoCount, 'ms'>): string {
  return wrong + missing === 0
    ? `All ${whole(echoes)} replies had the bytes that were sent.`
    : `Of ${whole(echoes + wrong + missing)} messages, ${whole(wrong)} got a reply with other bytes, and ${whole(missing)} got none.`;
}

function percent(share: number): string {
  return `${whole(100 * share)} %`;
}

const figures: ReadonlyArray<readonly [title: string, cell: (one: Measurement) => string]> = [
  ['CPU for an echo, µs', ({ cpuUs }) => tenth(cpuUs)],
  ['context switches for an echo', ({ contextSwitches }) => tenth(contextSwitches)],
  ['memory, MB', ({ memoryMb }) => whole(memoryMb)],
  ['CPU while all are silent', ({ idleCpu }) => percent(idleCpu)],
];

/** A block for each figure, and in it a line for each model: the line shows the growth with the connections. */
function renderResult({ measurements, limited, refused, cores, loadAverage }: IoResult): string {
  const counts = [...new Set([...measurements, ...limited].map((one) => one.connections))].sort(
    (one, other) => one - other,
  );
  const measured = [...new Set(measurements.map(({ model }) => model))];
  const blocks = figures.map(([title, cell]) => [
    [title, ...counts.map(() => '')],
    ...measured.map((model) => [
      `  ${model}`,
      ...counts.map((count) => {
        const found = measurements.find((one) => one.model === model && one.connections === count);
        return found === undefined ? '-' : cell(found);
      }),
    ]),
  ]);
  return [
    ...alignColumns([['connections', ...counts.map(whole)], ...blocks.flat()], 'right'),
    '',
    ...limited.map(describeLimited),
    ...refused.map(({ model, refusal }) => `- ${model}: ${describeRefusal(refusal)}`),
    `${counted(cores, 'core')}, load average ${tenth(loadAverage)}. Other load disturbs the figures.`,
  ].join('\n');
}

function describeLimited({ model, connections, limit }: LimitedModel): string {
  return `- ${model} with ${counted(connections, 'connection')}: ${describeLimit(limit, connections)}`;
}

function describeLimit(limit: Limit, connections: number): string {
  switch (limit.code) {
    case 'max-threads':
      return `not measured. A worker thread takes about ${limit.threadMb} MB, so the limit is ${limit.maxThreads}.`;
    case 'max-pool-threads':
      return `not measured. libuv's pool has at most ${whole(limit.maxThreads)} threads, and any further connection would wait forever.`;
    case 'max-open-files':
      return `not measured. A process may open ${whole(limit.maxOpenFiles)} files here; first run \`ulimit -n ${connections + otherFiles}\`.`;
  }
}

export function describeRefusal(refusal: Refusal): string {
  switch (refusal.code) {
    case 'platform':
      return `not available on ${refusal.platform}: it calls Linux directly.`;
    case 'no-native-calls':
      return 'not available: the package koffi is not installed, or has no binary for this machine.';
    case 'other-system':
      return `not called here: on this system, ${refusal.counterpart} takes the place of ${refusal.call}.`;
    case 'system-call':
      return `refused by the system: ${refusal.call} returned ${refusal.errno}.`;
    case 'crash':
      return `crashed. ${refusal.reason}`;
  }
}
