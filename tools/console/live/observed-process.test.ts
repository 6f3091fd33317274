import { beforeEach, describe, expect, test } from '@jest/globals';
import { ObservedProcess } from './observed-process.js';

describe('an observed process', () => {
  let nowMs: number;
  let respond: () => void;
  let fail: (error: Error) => void;
  let requests: number;
  let process: ObservedProcess;

  beforeEach(() => {
    nowMs = 0;
    requests = 0;
    const request = (): Promise<undefined> =>
      new Promise((resolve, reject) => {
        requests += 1;
        respond = () => resolve(undefined);
        fail = reject;
      });
    process = new ObservedProcess({
      name: 'order-1',
      service: 'order',
      requests: [request],
      nowMs: () => nowMs,
    });
  });

  test('is silent while a request has no response, and responds again after it', async () => {
    const asked = process.ask();
    nowMs = 500;
    expect(process.observe()).toMatchObject({ state: 'responding', silentMs: 0 });
    void process.ask();
    nowMs = 1_500;
    expect(process.observe()).toMatchObject({ state: 'silent', silentMs: 1_500 });
    expect(requests).toBe(1);
    respond();
    await asked;
    expect(process.observe()).toMatchObject({ state: 'responding', silentMs: 0 });
  });

  test('is down as soon as it refuses or closes the connection', async () => {
    const asked = process.ask();
    fail(new TypeError('fetch failed'));
    await asked;
    nowMs = 300;
    expect(process.observe()).toMatchObject({ state: 'down', silentMs: 300 });
  });

  test('stays silent after the timeout of a request', async () => {
    const asked = process.ask();
    nowMs = 8_000;
    fail(new DOMException('too late', 'TimeoutError'));
    await asked;
    void process.ask();
    expect(process.observe()).toMatchObject({ state: 'silent', silentMs: 8_000 });
  });
});
