import { waitUntil } from '../../system/e2e/wait-until.js';
import { kubectl, pollLater, tristate } from './commands.js';

const deadlineMs = 300_000;
const services = ['order', 'inventory'];

/**
 * Kubernetes' own autoscaler adds two instances of each service, and removes them again. The cluster has no metrics
 * server, so the limits of the autoscaler make it act, instead of the CPU time.
 */
export async function scaleUpAndDown(): Promise<void> {
  await limitInstances(4);
  for (const number of [3, 4]) {
    await waitForMetric(
      `order-${number}`,
      /^\w*http_server_request_duration_seconds_count\{.*\/api\/orders/m,
    );
    await waitForMetric(`inventory-${number}`, /^\w*participant_message_duration_seconds_count/m);
  }
  await limitInstances(2);
  const pods = services.flatMap((service) =>
    [3, 4].map((number) => `pod/shop-tristate-${service}-${number}`),
  );
  await kubectl('wait', ...pods, '--for', 'delete', '--timeout', '5m');
  await tristate('verify');
}

async function limitInstances(count: number): Promise<void> {
  const limits = JSON.stringify({ spec: { minReplicas: count, maxReplicas: count } });
  for (const service of services) await kubectl('patch', `hpa/shop-tristate-${service}`, '--patch', limits);
}

/** The metric shows that the instance has got requests from nginx, or branches from the coordinator. */
async function waitForMetric(instance: string, metric: RegExp): Promise<void> {
  const script = `fetch('http://127.0.0.1:8080/metrics').then((response) => response.text()).then(console.log)`;
  // The script would take CPU time from the pod while it starts.
  for (const state of ['create', 'condition=Ready'])
    await kubectl('wait', `pod/shop-tristate-${instance}`, '--for', state, '--timeout', '5m');
  await waitUntil(`work for ${instance}`, deadlineMs, async () => {
    const text = await kubectl('exec', `shop-tristate-${instance}`, '--', 'node', '--eval', script).catch(
      () => '',
    );
    return metric.test(text) || pollLater();
  });
}
