import { describe, expect, it } from '@jest/globals';
import { rolloutState } from './rollout-state.js';

/** Returns a StatefulSet that wants one pod in the version `new`, and its pod. */
function objectsOf(
  component,
  { version = 'new', reason = '', phase = 'Running', generation = 2, isSlow = false } = {},
) {
  const labels = { 'app.kubernetes.io/component': component, 'controller-revision-hash': version };
  return [
    {
      kind: 'StatefulSet',
      metadata: { labels, generation },
      spec: { replicas: 1, template: { spec: { containers: [{ image: 'new' }] } } },
      status: { observedGeneration: 2, updatedReplicas: 1, updateRevision: 'new' },
    },
    {
      kind: 'Pod',
      metadata: { labels, ownerReferences: [{ kind: 'StatefulSet' }] },
      spec: { containers: [{ image: version }] },
      status: {
        phase,
        conditions: [{ type: 'Ready', status: reason || isSlow ? 'False' : 'True' }],
        containerStatuses: [{ restartCount: 0, state: reason ? { waiting: { reason } } : {} }],
      },
    },
  ];
}

describe('a rollout', () => {
  const crashing = { version: 'old', reason: 'CrashLoopBackOff' };

  it.each([
    ['account', {}, 'ready'],
    ['account', { reason: 'CrashLoopBackOff' }, 'starting'],
    ['account', { version: 'old' }, 'outdated'],
    ['account', { generation: 3 }, 'outdated'],
    ['account', { version: 'old', isSlow: true }, 'outdated'],
    ['account', { version: 'old', reason: 'ContainerCreating', phase: 'Pending' }, 'outdated'],
    ['account', crashing, 'stuck'],
    ['store', crashing, 'stuck'],
    ['store', { version: 'old', reason: 'ContainerCreating' }, 'outdated'],
    ['postgres', crashing, 'outdated'],
    ['account-postgres', crashing, 'outdated'],
    ['postgres', { version: 'old', reason: 'ImagePullBackOff', phase: 'Pending' }, 'stuck'],
  ])('calls a pod of %s with %j %s', (component, pod, state) => {
    expect(rolloutState(objectsOf(component, pod))).toMatchObject({
      pods: [{ state }],
      unfinished: state === 'ready' ? [] : [component],
    });
  });

  it('does not wait for a pod that Kubernetes must not replace', () => {
    const [workload, pod] = objectsOf('postgres', { version: 'old' });
    workload.spec.updateStrategy = { rollingUpdate: { partition: 1 } };
    workload.status.updatedReplicas = 0;
    expect(rolloutState([workload, pod]).unfinished).toEqual([]);
  });

  it('waits for a missing pod, and for the pod of a removed canary', () => {
    for (const object of objectsOf('account-canary'))
      expect(rolloutState([object]).unfinished).toEqual(['account-canary']);
  });
});
