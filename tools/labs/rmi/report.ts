import { type EndedClient, rmiLab } from './lab.js';
import { counted } from '#pictures/counted.js';
import { alignColumns } from '#pictures/text-table.js';
import { whole } from '#pictures/figures.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';
import { addRmiCommands } from './commands.js';

export const rmiReport: LabReport = labReport(rmiLab, {
  summary: "end clients of a remote object, and measure when Java's RMI releases their references",
  params: {
    clients: 'processes that hold a reference',
    lease: 'duration of a lease',
  },
  help: 'The commands above also work with programs written in Java. The lab needs no Java.',
  steps: {
    connect: ({ clients }) => `connecting ${counted(clients, 'client')}`,
    renew: ({ leaseMs }) => `holding the references longer than a lease of ${whole(leaseMs / 1_000)} s`,
    release: ({ clients }) => `ending ${counted(clients, 'client')} regularly`,
    kill: ({ clients }) => `killing ${counted(clients, 'client')}`,
  },
  result: ({ clients, callUs }) =>
    [
      ...alignColumns([['client', 'end', 'reference released after'], ...clients.map(rowOf)]),
      '',
      `A call takes ${whole(callUs)} µs.`,
    ].join('\n'),
  verdicts: {
    renewed: ({ clients, renewed }) => `${renewed} of ${clients} clients renewed their leases.`,
    release: ({ maxMs }) =>
      maxMs === null
        ? 'A client has released its reference, and the server still holds it.'
        : `A regular end releases the reference within ${whole(maxMs)} ms.`,
    kill: ({ maxMs, leaseMs }) =>
      maxMs === null
        ? `The lease of ${leaseMs / 1_000} s has ended, and the server still holds the reference of a killed client.`
        : `After a kill, the lease of ${leaseMs / 1_000} s releases the reference within ${whole(maxMs)} ms.`,
  },
  addCommands: addRmiCommands,
});

function rowOf({ client, end, releasedMs }: EndedClient): string[] {
  return [
    `${client}`,
    end === 'kill' ? 'killed' : 'regular',
    releasedMs === null ? 'never' : `${whole(releasedMs)} ms`,
  ];
}
