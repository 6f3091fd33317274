import { beforeEach, describe, expect, test } from '@jest/globals';
import { observerCorrelationId, pulseSchema } from '#contract/console/pulse.js';
import { outsideOfRequests, runInScope } from '../logging/correlation.js';
import { outcomeOfStatus, Traffic } from './traffic.js';

test('a status that does not show the effect of a request is a timeout', () => {
  const outcomes = [200, 202, 409, 500, 503, 504].map((status) => outcomeOfStatus(status));
  expect(outcomes).toEqual(['success', 'timeout', 'failure', 'timeout', 'timeout', 'timeout']);
  expect(outcomeOfStatus(503, 'upstream-unavailable')).toBe('timeout');
  expect(outcomeOfStatus(503, 'no-primary')).toBe('failure');
});

describe('the traffic of a process', () => {
  let traffic: Traffic;
  beforeEach(() => {
    traffic = new Traffic();
  });

  const callFor = (correlationId: string): void =>
    runInScope({ correlationId }, () => traffic.countCall('redis', 'success'));

  test('has the calls for requests only, and not those that the console causes', () => {
    callFor('order-1');
    callFor(observerCorrelationId);
    traffic.countCall('redis', 'success');
    outsideOfRequests(() => traffic.countCall('redis', 'success'));
    expect(traffic.pulse('order-1').calls).toEqual({ redis: [1, 0, 0] });
  });

  test('counts a request as in flight until it ends', () => {
    const end = traffic.beginRequest();
    expect(traffic.pulse('order-1')).toMatchObject({ inFlight: 1, requests: [0, 0, 0] });
    end('timeout');
    expect(traffic.pulse('order-1')).toMatchObject({ inFlight: 0, requests: [0, 0, 1] });
  });

  test('fits into 1 KB, with eight callees in Kubernetes and a million calls to each', () => {
    for (const server of ['postgres-1', 'postgres-2', 'postgres-3', 'redis'])
      traffic.noteServer(server, 'responding');
    for (let number = 0; number < 8; number += 1) {
      const callee = `tristate-inventory-${number}.tristate-inventory:9090`;
      traffic.countMessage(callee, 'failure');
      traffic.countMessage(callee, 'timeout');
    }
    const pulse = traffic.pulse('control-plane');
    for (const tally of Object.values(pulse.calls)) tally[0] = 1_000_000;
    expect(JSON.stringify(pulseSchema.parse(pulse)).length).toBeLessThan(1_024);
  });
});
