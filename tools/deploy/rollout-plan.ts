// Decides which workloads an upgrade replaces, and in which order.
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { rolloutRankOf } from '#contract/membership/rollout-order.js';
import { componentOf, imagesOf, type Workload } from './rollout-state.js';

export interface Step {
  readonly component: string;
  readonly wanted: Workload;
  /** The workload in Helm's current revision. */
  readonly recorded: Workload;
}

/** If `wholeBecause` is set, the new pods could not work without another part of the upgrade, and there are no steps. */
export interface Plan {
  readonly steps: readonly Step[];
  readonly wholeBecause?: string;
}

const workloadKinds = ['StatefulSet', 'Deployment'];
const kindsThatPodsNeed = ['Secret', 'ConfigMap', 'Service', 'ServiceAccount', 'NetworkPolicy'];

const nameOf = ({ kind, metadata }: Workload): string => `${kind} ${metadata.name}`;
const stageOf = ({ spec }: Workload): string | undefined =>
  spec.template.spec.containers[0]?.env?.find(({ name }) => name === 'TRISTATE_STAGE')?.value;
const documentsOf = (manifest: string): string[] => manifest.split(/^---$/m).map((text) => text.trim());
const parseAll = (documents: string[]): Workload[] =>
  documents.flatMap((text) => (parse(text, { version: '1.1', uniqueKeys: false }) as Workload | null) ?? []);

/** Returns the workloads and the changed objects of both manifests. Parsing all documents would take over a second. */
function readManifests(recorded: string, wanted: string): Workload[][] {
  const [former, next] = [documentsOf(recorded), documentsOf(wanted)];
  const same = new Set(next.filter((text) => former.includes(text)));
  const unchanged = parseAll([...same].filter((text) => /^kind: (StatefulSet|Deployment)/m.test(text)));
  return [former, next].map((documents) => [
    ...unchanged,
    ...parseAll(documents.filter((text) => !same.has(text))),
  ]);
}

/** @param recorded the manifest of Helm's current revision @param live the workloads in the cluster */
export function planRollout(recorded: string, wanted: string, live: readonly Workload[]): Plan {
  const [recordedObjects = [], wantedObjects = []] = readManifests(recorded, wanted);
  const before = new Map(recordedObjects.map((object) => [nameOf(object), object]));
  const running = new Map(live.map((workload) => [nameOf(workload), workload]));
  const steps: Step[] = [];
  for (const object of wantedObjects) {
    const [name, component] = [nameOf(object), componentOf(object)];
    const [former, current] = [before.get(name), running.get(name)];
    if (!workloadKinds.includes(object.kind)) {
      // The ConfigMap `load` is only the template of a Job, and names each new image.
      const isNeeded = kindsThatPodsNeed.includes(object.kind) && component !== 'load';
      if (isNeeded && !isDeepStrictEqual({ ...object, metadata: {} }, { ...former, metadata: {} }))
        return { steps: [], wholeBecause: `it ${former ? 'changes' : 'adds'} the ${name}` };
      continue;
    }
    if (!former || !current) return { steps: [], wholeBecause: `it adds the ${name}` };
    const { template } = object.spec;
    // After an interrupted or stopped rollout, a workload can run another image than Helm has recorded.
    const hasImage = imagesOf(template.spec) === imagesOf(current.spec.template.spec);
    if (hasImage && isDeepStrictEqual(template, former.spec.template)) continue;
    if (/(^|-)postgres$/.test(component)) return { steps: [], wholeBecause: `it changes the ${name}` };
    // Two stages can keep their data in different databases, so they must not serve side by side for long.
    if (stageOf(object) !== stageOf(former)) return { steps: [], wholeBecause: 'it changes the stage' };
    steps.push({ component, wanted: object, recorded: former });
  }
  const down = live.filter(({ spec, status }) => spec.replicas > 0 && !status.readyReplicas).map(componentOf);
  const foundation = down.find((component) => /(^|-)postgres$|^(store|database-failover)$/.test(component));
  if (foundation && steps.length > 0) return { steps: [], wholeBecause: `${foundation} has no ready pod` };
  // A workload without a ready pod has nothing to lose, and the other workloads may need it.
  const rankOf = ({ component }: Step): number => (down.includes(component) ? -1 : rolloutRankOf(component));
  return { steps: steps.sort((one, other) => rankOf(one) - rankOf(other)) };
}
