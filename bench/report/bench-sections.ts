import { commitTable } from './commit-report.js';
import { consoleTable } from './console-report.js';
import { cacheTable, replicaTable, synchronousTable } from './data-report.js';
import { dbosTable } from './dbos-report.js';
import { evolveTable } from './evolve-report.js';
import { failoverTable } from './failover-report.js';
import { closedLoopTable, openLoopTable } from './load-tester-report.js';
import type { Machine } from './machine.js';
import { orderTable } from './order-report.js';
import { profileTable } from './profile-report.js';
import { orderRateTable, releaseTable, startTable } from './release-report.js';
import { readResult } from './results-folder.js';
import { layoutTable, scalingTable, splitTable } from './scaling-report.js';
import { originOf, type Section, type Table } from './section.js';
import { soakTable } from './soak-report.js';
import { storeTable } from './store-report.js';
import { callTable, transportTable } from './transport-report.js';
import { verifyTable } from './verify-report.js';

/**
 * The subjects of `npm run bench`. Several benchmarks measure the rate of a saga. Only *Orders* shows it, and the other
 * tables have ratios, so that each figure is on the page once.
 */
export function benchSections(): Section[] {
  return [
    section('Orders', 'order', orderTable),
    section('Saga beside DBOS', 'dbos', dbosTable),
    section('Commit protocols', 'commit', commitTable),
    section('CPU time of an order', 'order --profile', profileTable),
    section('Transports', 'transport', transportTable),
    section('Single calls', 'transport', callTable),
    section('Scaling', 'scaling', scalingTable),
    section('Stage 5 beside stage 4', 'split', splitTable),
    section('A cluster for each database', 'layout', layoutTable),
    section('Price of the layouts for the shared cluster', 'order-rate', orderRateTable),
    section('Reads from replicas', 'data', replicaTable),
    section('Cache hit', 'data', cacheTable),
    section('Synchronous replication', 'data', synchronousTable),
    section('Store beside etcd', 'store', storeTable),
    section('Database failover with Patroni', 'failover', failoverTable),
    section('Load tester', 'load', closedLoopTable),
    section('Schedule of the load tester', 'load', openLoopTable),
    section('Web console', 'console', consoleTable),
    section('Invariants of a month', 'verify', verifyTable),
    section('Evolve', 'evolve', evolveTable),
    section('Soak', 'soak', soakTable),
    section('Beside version 0.2.0', 'release', releaseTable),
    section('Warm start', 'start', startTable),
  ];
}

/** @param tableOf returns undefined if the run has left this part out */
function section<Result extends { readonly machine: Machine }>(
  title: string,
  bench: string,
  tableOf: (result: Result) => Table | undefined,
): Section {
  const command = `npm run bench -- ${bench}`;
  const result = readResult<Result>(bench.replace(' --', '-'));
  const table = result && tableOf(result);
  return { title, command, ...(table && { measured: { ...table, ...originOf(result.machine) } }) };
}
