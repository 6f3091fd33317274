import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { chartFolder } from '../../system/chart/tools.js';
import { skippedOnForeignNodes, type Check, type Target } from './check.js';
import { tristate } from './commands.js';
import { measureCores } from './idle-cpu.js';
import { buildBeside, pauseNodes, restartNodes } from './node-checks.js';
import { allReady } from './pods.js';
import { drainPrimary, findPrimary } from './primary.js';
import { withoutProbeKills } from './probe-kills.js';
import { installRelease, uninstall } from './release.js';
import { maxFailed, watchDuring } from './watch-during.js';

/** The time after which the start of the pods no longer shows in kubelet's counters. */
const settleMs = 20_000;

/** Disturbs a release with the tutorial's values, as a developer's machine does. The checks share one installation. */
export class CalmChecks {
  private isInstalled = false;

  constructor(private readonly target: Target) {}

  all(): Check[] {
    const { kindCluster } = this.target;
    const onNodes = (name: string, check: (cluster: string) => Promise<string>): Check =>
      kindCluster === undefined
        ? [name, () => Promise.resolve(skippedOnForeignNodes), { installation: false }]
        : this.onRelease(name, () => check(kindCluster));
    return [
      this.onRelease('calm: the CPU time of idle pods is measured', measureIdlePods, 'cores'),
      this.onRelease('calm: orders resume after a kill of the primary', killPrimary),
      onNodes('calm: a pause of 60 s causes no failover', pauseNodes),
      onNodes('calm: docker build causes no failover', buildBeside),
      onNodes('calm: orders survive a restart of the nodes', restartNodes),
      this.onRelease('calm: orders resume during a drain', (figures) => {
        // The drain leaves all pods on one node, so another drain would be a different case.
        this.isInstalled = false;
        return drainPrimary(figures);
      }),
    ];
  }

  /** @param check may add its main figure to the figures of its earlier runs */
  private onRelease(name: string, check: (figures: number[]) => Promise<string>, unit = 's'): Check {
    const figures: number[] = [];
    const installAndCheck = async (): Promise<string> => {
      if (!this.isInstalled) await this.install();
      const summary = await check(figures);
      if (figures.length < 2) return summary;
      return `${summary}; median of ${figures.length} runs: ${medianOf(figures).toPrecision(3)} ${unit}`;
    };
    return [name, installAndCheck, { installation: false, isRepeatable: true }];
  }

  private async install(): Promise<void> {
    await uninstall();
    await withoutProbeKills(async () => {
      const seconds = await installRelease(chartFolder, '--set', 'postgres.synchronous=flush');
      this.isInstalled = true;
      return `The pods are ready after ${seconds} s`;
    });
  }
}

async function measureIdlePods(totals: number[]): Promise<string> {
  if (totals.length === 0) await delay(settleMs);
  const components = [...(await measureCores())].sort(([, one], [, other]) => other - one);
  const total = components.reduce((sum, [, cores]) => sum + cores, 0);
  assert.ok(total > 0);
  totals.push(total);
  const shares = components.map(([name, cores]) => `${name} ${cores.toFixed(3)}`);
  return `${total.toFixed(3)} cores (${shares.join(', ')})`;
}

async function killPrimary(outagesSeconds: number[]): Promise<string> {
  const former = await findPrimary();
  const kill = async (): Promise<void> => {
    await tristate('process', 'kill', 'primary');
    await allReady();
    await findPrimary(former);
  };
  return watchDuring(kill, maxFailed.crash, outagesSeconds);
}

function medianOf(figures: readonly number[]): number {
  const sorted = figures.toSorted((one, other) => one - other);
  const middle = (sorted.length - 1) / 2;
  return (Number(sorted[Math.floor(middle)]) + Number(sorted[Math.ceil(middle)])) / 2;
}
