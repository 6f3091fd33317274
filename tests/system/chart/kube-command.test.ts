import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findFreePorts } from '#launcher/system/ports.js';
import { objectsOf, render } from './render.js';
import { root } from './tools.js';
import { waitUntil } from '../e2e/wait-until.js';
import { newTempFolder } from '../../support/run/temp-folder.js';

jest.setTimeout(60_000);

const adminToken = 'of-the-release';

interface Ended {
  readonly code: number;
  readonly output: string;
}

/** The command line with a recorded cluster: the objects of the chart, and a stand-in of kubectl and the shop. */
describe('tristate --kube', () => {
  const folder = newTempFolder();
  let shop: Server;

  beforeAll(async () => {
    const kubectl = path.join(root, 'tests/system/chart/kubectl-for-test.mjs');
    const script = `#!/bin/sh\nexec '${process.execPath}' '${kubectl}' "$@"\n`;
    writeFileSync(path.join(folder, 'kubectl'), script, { mode: 0o755 });
    shop = createServer((request, response) => {
      const isAdmin = request.headers.authorization === `Bearer ${adminToken}`;
      response.writeHead(isAdmin || request.url === '/healthz' ? 200 : 401, {
        'content-type': 'application/json',
      });
      const laws = [{ name: 'money', ok: true, expected: '0', actual: '0' }];
      response.end(JSON.stringify({ ok: true, laws, settled: true }));
    });
    await new Promise<void>((resolve) => shop.listen(0, '127.0.0.1', resolve));
    const labels = {
      'app.kubernetes.io/instance': 'tristate',
      'app.kubernetes.io/part-of': 'tristate',
      'app.kubernetes.io/component': 'order',
    };
    const cluster = {
      items: objectsOf(render(undefined)).map((object) => ({
        ...object,
        metadata: { ...object.metadata, namespace: 'shop' },
      })),
      pods: [{ metadata: { name: 'tristate-order-2', namespace: 'shop', uid: '1', labels }, status: {} }],
      secrets: { 'tristate-keys': { 'admin-token': Buffer.from(adminToken).toString('base64') } },
      port: (shop.address() as AddressInfo).port,
    };
    writeFileSync(path.join(folder, 'cluster'), JSON.stringify(cluster));
  });
  beforeEach(() => writeFileSync(path.join(folder, 'cluster.calls'), ''));
  afterAll(() => {
    shop.closeAllConnections();
    shop.close();
  });

  const environment = {
    PATH: `${folder}:${process.env['PATH']}`,
    TEST_CLUSTER: path.join(folder, 'cluster'),
  };
  const run = (...args: string[]): Promise<Ended> =>
    new Promise((resolve) => {
      execFile(
        process.execPath,
        [path.join(root, 'bootstrap/cli.mjs'), ...args],
        { env: environment },
        (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), output: `${stdout}${stderr}` }),
      );
    });
  const calls = (): string[] => readFileSync(path.join(folder, 'cluster.calls'), 'utf8').trim().split('\n');

  it('reaches the shop through a pod, and uses its admin token', async () => {
    const { code, output } = await run('--kube', 'shop/tristate', 'verify');
    expect(output).toContain('money');
    expect(code).toBe(0);
    expect(calls()).toContainEqual(expect.stringMatching(/^exec .*service\/tristate -- node/));
  });

  it('deletes the pod of a process', async () => {
    expect(await run('process', 'kill', 'order-2', '--kube', 'tristate')).toMatchObject({ code: 0 });
    expect(calls().at(-1)).toMatch(/^delete .*pod tristate-order-2 --grace-period 0 --force/);
  });

  it('names the releases of the cluster, if it does not find the given one', async () => {
    const { code, output } = await run('--kube', 'shop/other', 'verify');
    expect(output).toContain('Releases in this cluster: shop/tristate.');
    expect(code).toBe(1);
  });

  it('lets the command of `run watch` end only with the rollouts that it has started', async () => {
    const [file, next] = [environment.TEST_CLUSTER, path.join(folder, 'next')];
    const before = readFileSync(file, 'utf8');
    const cluster = JSON.parse(before);
    for (const { kind, metadata } of cluster.items)
      if (kind === 'StatefulSet' && metadata.name === 'tristate-account') metadata.generation = 2;
    const script = `
      import { Release } from '#kube/release.js';
      import { newUserCommand } from '#cli/user-command.js';
      const cleanup = { interruption: new AbortController().signal, defer: () => undefined };
      const options = { release: await Release.find('shop/tristate') };
      console.log(JSON.stringify(await newUserCommand(process.argv.slice(1), options, process.stderr, cleanup).run()));`;
    const endOf = async (changes) => {
      writeFileSync(next, JSON.stringify({ ...cluster, ...changes }));
      const args = ['--input-type=module', '--eval', script, 'cp', next, file];
      const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root, env: environment });
      writeFileSync(file, before);
      return JSON.parse(stdout);
    };
    expect(await endOf({})).toEqual({ exitCode: 0, signal: null });
    expect(calls().filter((call) => call.startsWith('rollout'))).toEqual([
      expect.stringContaining('status statefulset/tristate-account'),
    ]);
    expect((await endOf({ stalled: ['statefulset/tristate-account'] })).unfinished).toContain(
      'The rollout of statefulset/tristate-account has not ended',
    );
  });

  describe('forward', () => {
    const children = [];
    const shopPort = () => (shop.address() as AddressInfo).port;
    const until = (what, isTrue) => waitUntil(what, 30_000, () => isTrue() || undefined);
    const statusOf = async (url) => (await fetch(`${url}/healthz`)).status;

    function changeCluster(change) {
      const file = environment.TEST_CLUSTER;
      writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), ...change }));
    }

    async function startForward(...options) {
      const args = [path.join(root, 'bootstrap/cli.mjs'), '--kube', 'shop/tristate', 'forward', ...options];
      const child = spawn(process.execPath, args, { env: environment });
      children.push(child);
      let notices = '';
      child.stderr.on('data', (text) => (notices += text));
      const [output] = await once(child.stdout, 'data');
      return { child, output: String(output).trim(), notices: () => notices };
    }

    afterEach(() => {
      for (const child of children.splice(0)) child.kill();
      changeCluster({ isAway: false, port: shopPort() });
    });

    it('opens only the front door, on the given port, until Ctrl-C', async () => {
      const [port] = await findFreePorts(1);
      const url = `http://localhost:${port}`;
      const { child, output } = await startForward('--port', String(port), '--json');
      expect(JSON.parse(output)).toEqual({ url });
      expect(await statusOf(url)).toBe(200);
      expect(
        calls()
          .join(' ')
          .match(/service\/\S+/g),
      ).toEqual(['service/tristate']);
      child.kill('SIGINT');
      await once(child, 'exit');
      await expect(statusOf(url)).rejects.toThrow('fetch failed');
    });

    it('takes another port if the default port is in use', async () => {
      const urls = [(await startForward()).output, (await startForward()).output];
      expect(urls[0]).not.toBe(urls[1]);
      expect(await Promise.all(urls.map(statusOf))).toEqual([200, 200]);
    });

    it('returns to its own cluster after an outage, and serves the request that has waited', async () => {
      changeCluster({ context: 'first' });
      const { output: url, notices } = await startForward();
      const attempts = () => calls().filter((call) => call.startsWith('exec '));
      changeCluster({ context: 'second', isAway: true });
      process.kill(Number(readFileSync(path.join(folder, 'cluster.pod'), 'utf8')));
      await until('several attempts', () => attempts().length > 2);
      const status = statusOf(url);
      changeCluster({ isAway: false });
      expect(await status).toBe(200);
      await until('the notice', () => notices().includes('Reconnected'));
      expect(notices().trim().split('\n').slice(1)).toEqual([
        'Lost the connection to shop/tristate. Reconnecting.',
        'Reconnected to shop/tristate.',
      ]);
      expect(attempts().filter((call) => !call.includes('--context=first'))).toEqual([]);
    });

    it('prints no address if the front door does not respond', async () => {
      changeCluster({ port: (await findFreePorts(1))[0] });
      const { code, output } = await run('--kube', 'shop/tristate', 'forward', '--json');
      expect([code, JSON.parse(output)]).toEqual([1, { error: expect.stringContaining('does not respond') }]);
    });

    it('rejects a --port that is in use', async () => {
      const ended = await run('forward', '--kube', 'shop/tristate', '--port', String(shopPort()));
      expect(ended).toEqual({ code: 1, output: expect.stringContaining(`Port ${shopPort()} is in use`) });
    });

    it('asks for --kube', async () => {
      expect(await run('forward')).toEqual({ code: 1, output: expect.stringContaining('--kube shop/shop') });
    });
  });
});
