import { beforeEach, describe, expect, test } from '@jest/globals';
import { CircuitBreaker, failuresToOpen } from './circuit-breaker.js';

describe('a circuit breaker', () => {
  let breaker: CircuitBreaker;
  beforeEach(() => {
    breaker = new CircuitBreaker();
  });
  const failAtOnce = (times: number, nowMs: number): void => {
    for (let time = 0; time < times; time += 1) breaker.failed(nowMs);
  };

  test('opens after consecutive failures, which a success resets', () => {
    failAtOnce(failuresToOpen - 1, 0);
    breaker.succeeded();
    failAtOnce(failuresToOpen - 1, 0);
    expect([breaker.state(0), breaker.allows(0)]).toEqual(['closed', true]);
    breaker.failed(0);
    expect([breaker.state(0), breaker.allows(0)]).toEqual(['open', false]);
  });

  test('allows a single probe request after 500 ms', () => {
    failAtOnce(failuresToOpen, 0);
    expect(breaker.allows(499)).toBe(false);
    expect(breaker.allows(500)).toBe(true);
    breaker.begun(500);
    expect(breaker.allows(501)).toBe(false);
    breaker.succeeded();
    expect(breaker.state(502)).toBe('closed');
  });

  test('doubles its wait after each failed probe request, up to 8 s', () => {
    failAtOnce(failuresToOpen, 0);
    const waits: number[] = [];
    for (let tries = 0, nowMs = 0; tries < 6; tries += 1) {
      let waitedMs = 0;
      while (!breaker.allows(nowMs)) {
        nowMs += 10;
        waitedMs += 10;
      }
      waits.push(waitedMs);
      breaker.begun(nowMs);
      breaker.failed(nowMs);
    }
    expect(waits).toEqual([500, 1_000, 2_000, 4_000, 8_000, 8_000]);
  });

  test('allows another probe request if the outcome of the previous one is never reported', () => {
    failAtOnce(failuresToOpen, 0);
    breaker.begun(500);
    expect(breaker.allows(60_000)).toBe(true);
  });

  test('ignores failures of requests that were in flight when it opened', () => {
    failAtOnce(failuresToOpen + 50, 0);
    expect(breaker.allows(500)).toBe(true);
  });
});
