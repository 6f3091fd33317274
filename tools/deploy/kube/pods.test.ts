import { expect, it } from '@jest/globals';
import { Kubectl } from './kubectl.js';
import { Pods } from './pods.js';

const newPod = (uid, isReady) => ({
  metadata: { name: 'shop-order-1', uid, labels: { 'app.kubernetes.io/component': 'order' } },
  status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
});

/** Restarts a pod in a cluster that moves to its next state during each `kubectl wait`. */
async function restartThrough(states, endWait) {
  const calls = [];
  const kubectl = new Kubectl('shop');
  kubectl.run = async ([verb, ...args]) => {
    const scope = args.some((word) => word.endsWith('/component=order')) ? ' order' : '';
    calls.push(verb === 'wait' ? `wait ${args[2]}` : verb + scope);
    if (verb !== 'wait') return JSON.stringify({ items: [states[0]] });
    states.shift();
    return endWait();
  };
  const waitForSuccessor = await new Pods(kubectl, 'shop', 'shop').restart('order-1');
  await waitForSuccessor();
  return calls.join(', ');
}

it('watches a restarting pod instead of polling it, and reads each result back', async () => {
  const states = [newPod('old', true), newPod('new', false), newPod('new', true)];
  expect(await restartThrough(states, () => '')).toBe(
    'get, delete, get order, wait delete, get order, get order, wait condition=Ready, get order',
  );
});

it('keeps waiting for the successor after a failed watch', async () => {
  const states = [newPod('old', true), newPod('new', false), newPod('new', false), newPod('new', true)];
  await restartThrough(states, () => Promise.reject(new Error('timed out')));
  expect(states).toEqual([newPod('new', true)]);
});
