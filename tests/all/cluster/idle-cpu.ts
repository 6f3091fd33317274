import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { kubectl, namespace } from './commands.js';
import { pods } from './pods.js';

/** kubelet renews its counters every 10 to 20 seconds. */
const windowMs = 40_000;

interface Sample {
  readonly cpuSeconds: number;
  readonly atMs: number;
}

/** @returns the cores that the pods of each component use, including the probes that run inside them */
export async function measureCores(): Promise<Map<string, number>> {
  const all = await pods();
  const nodes = new Set(all.map(({ spec }) => spec.nodeName));
  const before = await readCounters(nodes);
  await delay(windowMs);
  const after = await readCounters(nodes);
  const cores = new Map<string, number>();
  for (const { metadata } of all) {
    const [first, last] = [before.get(metadata.name), after.get(metadata.name)];
    assert.ok(first && last && last.atMs > first.atMs, `kubelet reports no CPU time for ${metadata.name}`);
    const component = metadata.labels['app.kubernetes.io/component'] ?? metadata.name;
    const used = (last.cpuSeconds - first.cpuSeconds) / ((last.atMs - first.atMs) / 1_000);
    cores.set(component, (cores.get(component) ?? 0) + used);
  }
  return cores;
}

/** @returns the latest sample of each pod, by its name */
async function readCounters(nodes: Iterable<string>): Promise<Map<string, Sample>> {
  const counter = /^pod_cpu_usage_seconds_total\{namespace="(.+)",pod="(.+)"\} (\S+) (\d+)$/gm;
  const samples = new Map<string, Sample>();
  for (const node of nodes) {
    const metrics = await kubectl('get', '--raw', `/api/v1/nodes/${node}/proxy/metrics/resource`);
    for (const [, podNamespace, pod = '', cpuSeconds, atMs] of metrics.matchAll(counter))
      if (podNamespace === namespace)
        samples.set(pod, { cpuSeconds: Number(cpuSeconds), atMs: Number(atMs) });
  }
  return samples;
}
