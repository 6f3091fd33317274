import { expect } from '@jest/globals';
import type { LiveEvent, StageSwitch } from '#contract/console/live.js';
import { tristate, type TestShop } from './shop.js';

/** An operator session of the console of a shop. */
export interface OperatorSession {
  readonly url: string;
  readonly call: (method: string, path: string, body?: object) => Promise<Response>;
}

/** Opens a session with the address that `tristate console` prints. It works once. */
export async function openOperatorSession(shop: TestShop): Promise<OperatorSession> {
  const address = await consoleAddress(shop);
  const code = address.hash.slice(1);
  const opened = await callConsole(address, 'POST', '/api/session', { body: { code } });
  const session = (await opened.json()) as { token: string; role: string };
  expect(session.role).toBe('operator');
  expect((await callConsole(address, 'POST', '/api/session', { body: { code } })).status).toBe(401);
  return {
    url: address.origin,
    call: (method, path, body) => callConsole(address, method, path, { body, token: session.token }),
  };
}

export async function consoleAddress(shop: TestShop): Promise<URL> {
  const { exitCode, stdout, stderr } = await tristate([
    ...['console', '--state', shop.stateFolder],
    ...['--no-open', '--json'],
  ]);
  expect([exitCode, stderr]).toEqual([0, '']);
  return new URL((JSON.parse(stdout) as { url: string }).url);
}

function callConsole(
  address: URL,
  method: string,
  path: string,
  { body, token = '' }: { body?: object | undefined; token?: string },
): Promise<Response> {
  return fetch(new URL(path, address), {
    method,
    headers: { authorization: `Bearer ${token}`, ...(body && { 'content-type': 'application/json' }) },
    ...(body && { body: JSON.stringify(body) }),
  });
}

/** Changes the stage through the console, and resolves with the last event of the change. */
export async function changeStage({ call }: OperatorSession, stage: number): Promise<StageSwitch> {
  const live = await call('GET', '/api/live');
  expect((await call('POST', '/api/stages', { stage })).status).toBe(202);
  let text = '';
  for await (const chunk of live.body!.pipeThrough(new TextDecoderStream())) {
    const events = (text + chunk).split('\n\n');
    text = events.pop() ?? '';
    for (const event of events.filter((one) => one.startsWith('data: '))) {
      const parsed = JSON.parse(event.slice('data: '.length)) as LiveEvent;
      if (parsed.kind !== 'stage-switch' || parsed.change?.to !== stage) continue;
      if (['ready', 'failed'].includes(parsed.change.state)) return parsed.change;
    }
  }
  throw new Error('the console has ended the stream');
}
