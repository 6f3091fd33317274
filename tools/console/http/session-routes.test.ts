import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { codeSchema } from '#contract/console/session.js';
import { rawCall } from '../../../tests/system/e2e/raw-call.js';
import { adminTokenForTest, newConsoleForTest, type ConsoleForTest } from '../console-for-test.js';

describe('POST /api/session', () => {
  let console: ConsoleForTest;
  beforeEach(async () => {
    console = await newConsoleForTest();
  });
  afterEach(() => console.close());

  const post = (path: string, body?: object, headers = {}): ReturnType<typeof rawCall> =>
    rawCall(console.url, {
      method: 'POST',
      path,
      headers: { ...headers, ...(body !== undefined && { 'content-type': 'application/json' }) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
  const open = (body?: object): ReturnType<typeof rawCall> => post('/api/session', body);
  const newCode = async (): Promise<string> => {
    const answer = await post('/api/codes', undefined, { authorization: `Bearer ${adminTokenForTest}` });
    return codeSchema.parse(answer.body).code;
  };

  it('opens a visitor session without a body', async () =>
    expect(await open()).toMatchObject({ status: 200, body: { role: 'visitor' } }));

  it('opens an operator session with the admin token', async () =>
    expect(await open({ adminToken: `${adminTokenForTest}\n` })).toMatchObject({
      status: 200,
      body: { role: 'operator' },
    }));

  it('opens one operator session with a code', async () => {
    const code = await newCode();
    expect(await open({ code })).toMatchObject({ status: 200, body: { role: 'operator' } });
    expect(await open({ code })).toMatchObject({ status: 401, body: { code: 'wrong-code' } });
  });

  it('checks no code after ten failures in a minute, and still admits visitors', async () => {
    const code = await newCode();
    for (let failures = 0; failures < 10; failures += 1)
      expect(await open(failures % 2 === 0 ? { code: 'guess' } : { adminToken: 'guess' })).toMatchObject({
        status: 401,
        body: { code: 'wrong-code' },
      });
    const tooMany = { status: 429, body: { code: 'too-many-codes' } };
    expect(await open({ code })).toMatchObject(tooMany);
    expect(await open({ adminToken: adminTokenForTest })).toMatchObject(tooMany);
    expect((await post('/api/codes')).status).toBe(429);
    expect(await open({})).toMatchObject({ status: 200, body: { role: 'visitor' } });
  });

  it('counts the failures of each browser behind a proxy, also with an invented address', async () => {
    const code = await newCode();
    const openFrom = (addresses: string, body: object): ReturnType<typeof rawCall> =>
      post('/api/session', body, { 'x-forwarded-for': addresses });
    for (let failures = 0; failures < 10; failures += 1)
      await openFrom(`10.0.0.${failures}, 192.0.2.1`, { code: 'guess' });
    expect(await openFrom('10.0.0.99, 192.0.2.1', { code })).toMatchObject({ status: 429 });
    expect(await openFrom('192.0.2.2', { code })).toMatchObject({ status: 200 });
  });
});
