interface PodSpec {
  containers: { image: string; env?: { name: string; value?: string }[] }[];
}

interface Metadata {
  name: string;
  uid: string;
  labels?: Record<string, string>;
  generation?: number;
  deletionTimestamp?: string;
  ownerReferences?: { kind: string }[];
}

export interface Workload {
  kind: 'StatefulSet' | 'Deployment';
  metadata: Metadata;
  spec: {
    replicas: number;
    template: { spec: PodSpec };
    updateStrategy?: { rollingUpdate?: { partition?: number } };
  };
  status: {
    observedGeneration?: number;
    updatedReplicas?: number;
    readyReplicas?: number;
    updateRevision?: string;
  };
}

interface Pod {
  kind: 'Pod';
  metadata: Metadata;
  spec: PodSpec;
  status: {
    phase: string;
    conditions?: { type: string; status: string; reason?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

interface ContainerStatus {
  restartCount: number;
  state: {
    waiting?: { reason?: string; message?: string };
    terminated?: { exitCode: number; reason?: string };
  };
}

export type KubernetesObject = Workload | Pod;

export interface PodState {
  readonly name: string;
  readonly uid: string;
  readonly component: string;
  readonly images: string;
  readonly restarts: number;
  /** True while a container is being created, which includes the pull of its image. */
  readonly isCreating: boolean;
  /** Why a container does not run, in the words of Kubernetes. */
  readonly problem: string | undefined;
  /** The details of the problem, such as the error of a pull. */
  readonly message: string | undefined;
  /** An `outdated` pod will be replaced or removed. A `stuck` pod is outdated and cannot start, which can block its replacement. */
  readonly state: 'ready' | 'starting' | 'outdated' | 'stuck';
}

export const componentOf = ({ metadata }: KubernetesObject): string =>
  metadata.labels?.['app.kubernetes.io/component'] ?? '';
export const imagesOf = ({ containers }: PodSpec): string => containers.map(({ image }) => image).join(' ');
const isObserved = ({ metadata, status }: Workload): boolean =>
  status.observedGeneration === metadata.generation;
/** True for a single PostgreSQL server without a volume, whose pod Kubernetes does not replace. */
const keepsPods = ({ spec }: Workload): boolean =>
  spec.replicas === 1 && spec.updateStrategy?.rollingUpdate?.partition === 1;

/** Returns the state of each pod, and the components whose pods are not all ready in the wanted version. */
export function rolloutState(objects: readonly KubernetesObject[]): {
  pods: PodState[];
  unfinished: string[];
} {
  const workloads = objects.filter((object) => object.kind !== 'Pod');
  const pods = objects
    .filter((object) => object.kind === 'Pod')
    .filter(({ metadata }) => metadata.ownerReferences?.some(({ kind }) => kind !== 'Job'))
    .filter(({ status }) => !['Failed', 'Succeeded'].includes(status.phase))
    .map((pod) =>
      podState(
        pod,
        workloads.find((workload) => componentOf(workload) === componentOf(pod)),
      ),
    );
  const isComplete = (workload: Workload): boolean =>
    isObserved(workload) &&
    (keepsPods(workload) || (workload.status.updatedReplicas ?? 0) === workload.spec.replicas) &&
    pods.filter(({ component }) => component === componentOf(workload)).length === workload.spec.replicas;
  const unfinished = new Set([
    ...workloads.filter((workload) => !isComplete(workload)).map(componentOf),
    ...pods.filter(({ state }) => state !== 'ready').map(({ component }) => component),
  ]);
  return { pods, unfinished: [...unfinished] };
}

function podState(pod: Pod, workload: Workload | undefined): PodState {
  const { metadata, status } = pod;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const restarts = Math.max(0, ...containers.map(({ restartCount }) => restartCount));
  const problem = containers
    .map(({ state }) => (state.waiting ?? state.terminated)?.reason ?? '')
    .find((reason) => /BackOff|Err|Invalid|OOM/.test(reason));
  const blocked = containers
    .map(({ state }) => state.waiting)
    .find((waiting) => problem && waiting?.reason === problem);
  const [component, images] = [componentOf(pod), imagesOf(pod.spec)];
  const facts = {
    name: metadata.name,
    uid: metadata.uid,
    component,
    images,
    restarts,
    isCreating: containers.some(({ state }) =>
      /^(ContainerCreating|PodInitializing)$/.test(state.waiting?.reason ?? ''),
    ),
    problem,
    message: blocked?.message,
  };
  if (!workload || !isObserved(workload) || metadata.deletionTimestamp)
    return { ...facts, state: 'outdated' };
  const isReady = status.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True');
  const hasRevision = metadata.labels?.['controller-revision-hash'] === workload.status.updateRevision;
  if (keepsPods(workload) || (hasRevision && images === imagesOf(workload.spec.template.spec)))
    return { ...facts, state: isReady ? 'ready' : 'starting' };
  // A pod that runs is never stuck, because it may only be slow. Without volumes, PostgreSQL takes its data with it, so its
  // pod is deleted only if it has never run.
  const isUnschedulable = status.conditions?.some(({ reason }) => reason === 'Unschedulable');
  const cannotStart = blocked !== undefined || (problem !== undefined && restarts > 1) || isUnschedulable;
  const hasData = (status.phase !== 'Pending' || restarts > 0) && /(^|-)postgres$/.test(component);
  return {
    ...facts,
    state: workload.kind === 'StatefulSet' && cannotStart && !hasData ? 'stuck' : 'outdated',
  };
}
