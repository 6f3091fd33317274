/** An added service is an ordinary Node service behind a proxy: two instances as the build makes them, and a real nginx. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { listImageFiles } from '#bootstrap/build/image-files.mjs';
import { waitFor } from '#client/wait-for.js';
import { classify } from '#contract/errors/outcome.js';
import { findServer } from '#launcher/system/find-server.js';
import { errorLogArguments } from '#launcher/servers/nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { answersOk } from '#launcher/system/readiness.js';
import { repositoryRoot } from '#launcher/repository.js';
import { renderFrontDoor } from '#nginx/front-door.js';
import { itIf } from '../../../support/run/it-if.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';
import { startService } from '../nest-features/start-service.js';

const bundles = 'dist/bundle-of-tests/added';
const folder = newTempFolder();
const running = [];
const patience = { timeoutMs: 30_000, intervalMs: 20 };
const writes = ['POST', 'PUT', 'PATCH', 'DELETE'];
let instances;

async function startInstance() {
  const instance = await startService(`${bundles}/cats/main.js`);
  running.push(instance);
  return instance;
}

/** Returns the URL of the service behind a new nginx. */
async function startNginx(ports: number[], { hasControlPlane = true, strategy = 'round-robin' } = {}) {
  const [port, unused] = await findFreePorts(2);
  const prefix = newTempFolder();
  chmodSync(prefix, 0o755);
  const serversAt = (all) => all.map((one) => ({ address: `127.0.0.1:${one}`, weight: 100 }));
  const upstreams = new Map([['cats', serversAt(ports)]]);
  if (hasControlPlane) upstreams.set('control-plane', serversAt([unused]));
  const configuration = renderFrontDoor({
    listen: `127.0.0.1:${port}`,
    workers: 1,
    upstreamKeepAlive: 8,
    orderDeadlineMs: 2_000,
    trustedProxies: ['127.0.0.1'],
    strategy,
    limits: { enabled: true, ordersInFlight: 64, readsInFlight: 16 },
    services: { cats: { routes: ['/api/cats'], timeoutMs: 4_000 } },
    upstreams,
  });
  writeFileSync(join(prefix, 'nginx.conf'), configuration);
  const nginx = findServer('nginx');
  const args = [...errorLogArguments(nginx), '-p', `${prefix}/`, '-c', 'nginx.conf'];
  const child = spawn(nginx, args, { stdio: 'ignore' });
  running.push({ child, closed: once(child, 'close') });
  expect(await waitFor(() => answersOk(port, '/healthz'), patience)).toBe(true);
  return `http://127.0.0.1:${port}/api/cats`;
}

const open = (url: string, options = {}) =>
  new Promise<IncomingMessage>((resolve, reject) =>
    get(url, { agent: false, ...options }, resolve).on('error', reject),
  );

async function work(url: string, method: string, end = '') {
  const file = join(folder, randomUUID());
  writeFileSync(file, '');
  const content = method !== 'GET' && {
    headers: { 'content-type': 'application/json' },
    body: '{"name":"Tom"}',
  };
  const response = await fetch(`${url}/work?${new URLSearchParams({ file, end }).toString()}`, {
    method,
    ...content,
  });
  const { code, body } = await response.json();
  const executions = readFileSync(file, 'utf8').split('\n').filter(Boolean);
  return { outcome: classify({ status: response.status, code }).outcome, code, body, executions };
}

beforeAll(async () => {
  const script = `import { bundleServices } from './bootstrap/build/bundle.mjs';
    await bundleServices({ 'cats/main': 'dist/tests/system/processes/added-service/main.js' }, '${bundles}');`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', script], { cwd: repositoryRoot });
  instances = await Promise.all([startInstance(), startInstance()]);
});
afterAll(async () => {
  for (const { child } of running) child.kill('SIGTERM');
  await Promise.all(running.map(({ closed }) => closed));
});

it('uses a native addon, and a package that reads its own files', async () => {
  const response = await fetch(`${instances[0].url}/api/cats/packages`);
  expect(await response.json()).toEqual({ addon: 'function', code: '1 + 1;\n' });
});

it('finds all its modules among the files of the image', () => {
  const image = newTempFolder();
  for (const file of listImageFiles().filter((path) => !/\.(cjs|map)$/.test(path)))
    cpSync(join(repositoryRoot, file), join(image, file));
  symlinkSync(join(repositoryRoot, 'node_modules'), join(image, 'node_modules'));
  const { stderr } = spawnSync(process.execPath, ['dist/bundle/services/tickets/main.js'], {
    cwd: image,
    env: {},
    encoding: 'utf8',
  });
  expect(stderr).toContain('tickets runs inside a shop');
});

describe.each([
  ['with', true],
  ['without', false],
])('%s a control plane', (_, hasControlPlane) => {
  let url;
  beforeAll(async () => {
    url = await startNginx(
      instances.map(({ port }) => port),
      { hasControlPlane },
    );
  });

  it.each(writes)('a %s whose instance is lost runs once, and has an unknown outcome', async (method) => {
    expect(await work(url, method, 'lost')).toEqual({
      outcome: 'unknown',
      code: 'upstream-unavailable',
      executions: [method],
    });
  });

  it.each(writes)('a %s that meets an overload after its first write promises nothing', async (method) => {
    expect(await work(url, method, 'overloaded')).toMatchObject({ outcome: 'unknown', executions: [method] });
  });

  it.each(['round-robin', 'ip-hash'])('each method passes dead instances under %s', async (strategy) => {
    const [dead] = await findFreePorts(1);
    for (const ports of [
      [dead, instances[0].port],
      [instances[0].port, dead],
    ]) {
      const withDead = await startNginx(ports, { hasControlPlane, strategy });
      for (const method of writes.flatMap((one) => [one, one]))
        expect(await work(withDead, method)).toEqual({
          outcome: 'success',
          body: { name: 'Tom' },
          executions: [method],
        });
    }
  });

  it('a DELETE gets problem details if all instances are dead', async () => {
    const allDead = await startNginx(await findFreePorts(6), { hasControlPlane });
    expect(await work(allDead, 'DELETE')).toMatchObject({ code: 'upstream-unavailable', executions: [] });
  });
});

describe('behind nginx', () => {
  let url;
  beforeAll(async () => {
    url = await startNginx([instances[0].port]);
  });

  const forged = {
    host: 'shop',
    'x-forwarded-for': '198.18.0.1, 198.18.0.2',
    'x-real-ip': '198.18.0.3',
    'x-forwarded-proto': 'https',
    'x-forwarded-host': 'other',
  };
  const client = (ip: string, protocol: string) => ({
    ip,
    forwardedFor: ip,
    realIp: ip,
    protocol,
    host: 'shop',
  });

  it('sees the client that a trusted proxy names', async () => {
    expect(await json(await open(`${url}/client`, { headers: forged }))).toEqual(
      client('198.18.0.2', 'https'),
    );
  });

  // Only Linux has further loopback addresses.
  itIf(process.platform === 'linux')('sees the true address of any other client', async () => {
    const response = await open(`${url}/client`, { headers: forged, localAddress: '127.0.0.9' });
    expect(await json(response)).toEqual(client('127.0.0.9', 'http'));
  });

  it('keeps more quiet streams open than it admits reads, and counts each as served', async () => {
    const streams = [];
    while (streams.length < 150)
      streams.push(...(await Promise.all([1, 2, 3, 4, 5].map(() => open(`${url}/events`)))));
    expect(new Set(streams.map(({ statusCode }) => statusCode))).toEqual(new Set([200]));
    // Three comments take longer than the timeout of nginx.
    let text = '';
    for await (const chunk of streams[0]) if ((text += chunk).endsWith(':\n:\n:\n')) break;
    expect(text).toBe('\n:\n:\n:\n');
    for (const stream of streams) stream.destroy();
    const metrics = await (await fetch(`${instances[0].url}/metrics`)).text();
    expect(
      Number(/customer_requests_total\{result="served".* (\d+)/.exec(metrics)?.[1]),
    ).toBeGreaterThanOrEqual(150);
  });

  it('ends its event streams when it stops', async () => {
    const { child, url: own, logged } = instances[1];
    const stream = await open(`${own}/api/cats/events`);
    child.kill('SIGINT');
    await once(stream.resume(), 'end');
    expect(await logged('stopped')).toBeDefined();
  });
});
