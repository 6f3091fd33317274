import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { StoreForTest } from '../../tests/system/integration/store-for-test.js';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Without etcd's tools; tests/system/integration/on-demand/store-beside-etcd.test.ts compares all answers with etcd's. */
describe('a member of the store', () => {
  const store = new StoreForTest();
  beforeAll(() => store.start({ maxBytes: 200_000 }));
  afterAll(() => store.stop());

  async function call(path: string, body: object | string): Promise<{ status: number; body: unknown }> {
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const response = await fetch(`http://${store.address}/v3${path}`, { method: 'POST', body: text });
    return { status: response.status, body: await response.json() };
  }

  it('sends every event from an old revision once, and then new ones', async () => {
    for (const value of ['1', '2']) await call('/kv/put', { key: base64('w'), value: base64(value) });
    const response = await fetch(`http://${store.address}/v3/watch`, {
      method: 'POST',
      body: JSON.stringify({ create_request: { key: base64('w'), start_revision: '2' } }),
    });
    await call('/kv/deleterange', { key: base64('w') });
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    while (!text.includes('DELETE')) text += (await reader?.read())?.value ?? '';
    await reader?.cancel();
    const messages = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { result: { events?: { kv: { mod_revision: string } }[] } });
    const events = messages.flatMap(({ result }) => result.events ?? []);
    expect(events.map(({ kv }) => kv.mod_revision)).toEqual(['2', '3', '4']);
  });

  it('deletes the keys of a lease that ends', async () => {
    await call('/lease/grant', { TTL: 1, ID: 5 });
    await call('/kv/put', { key: base64('leased'), value: '', lease: 5 });
    const response = await fetch(`http://${store.address}/v3/watch`, {
      method: 'POST',
      body: JSON.stringify({ create_request: { key: base64('leased') } }),
    });
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let text = '';
    while (!text.includes('DELETE')) text += (await reader?.read())?.value ?? '';
    await reader?.cancel();
    expect(await call('/lease/timetolive', { ID: 5 })).toMatchObject({ body: { TTL: '-1' } });
  });

  it.each([
    ['/kv/put', 'no JSON', 400, 3],
    ['/kv/put', '[1]', 400, 3],
    ['/kv/put', { value: base64('x') }, 400, 3],
    ['/kv/put', { key: base64('k'), lease: '77' }, 404, 5],
    ['/kv/range', { key: base64('k'), revision: '1000' }, 400, 11],
    ['/kv/put', { key: base64('k'), value: base64('x'.repeat(1.6 * 1024 * 1024)) }, 400, 3],
    ['/kv/put', { key: base64('k'), value: base64('x'.repeat(4 * 1024 * 1024)) }, 400, 3],
  ])('answers %s with an error for bad input', async (path, body, status, code) => {
    expect(await call(path, body)).toMatchObject({ status, body: { code } });
  });

  it('survives a connection with garbage', async () => {
    const { port, hostname } = new URL(`http://${store.address}`);
    for (const bytes of ['PRI * HTTP/2.0\r\n\r\ngarbage that is no frame', '\0\0\0', 'P']) {
      const socket = connect(Number(port), hostname);
      await once(socket, 'connect');
      socket.on('error', () => undefined);
      socket.end(bytes);
      socket.resume();
      await once(socket, 'close');
    }
    expect(await call('/kv/range', { key: base64('k') })).toMatchObject({ status: 200 });
  });

  it('refuses writes when it is full, until keys are deleted and the alarm is disarmed', async () => {
    const put = (): ReturnType<typeof call> =>
      call('/kv/put', { key: base64('big'), value: base64('x'.repeat(150_000)) });
    await put();
    await put();
    expect(await put()).toMatchObject({
      status: 429,
      body: { error: 'etcdserver: mvcc: database space exceeded' },
    });
    expect(await call('/kv/range', { key: base64('big') })).toMatchObject({ status: 200 });
    const { body } = await call('/kv/deleterange', { key: base64('big') });
    const { revision } = (body as { header: { revision: string } }).header;
    await call('/kv/compaction', { revision });
    await call('/maintenance/alarm', { action: 'DEACTIVATE' });
    expect(await put()).toMatchObject({ status: 200 });
  });
});
