import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { objectsOf, render } from './render.js';
import { root } from './tools.js';
import { newTempFolder } from '../run/temp-folder.js';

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
    const kubectl = path.join(root, 'tests/chart/kubectl-for-test.mjs');
    const script = `#!/bin/sh\nexec '${process.execPath}' '${kubectl}' "$@"\n`;
    writeFileSync(path.join(folder, 'kubectl'), script, { mode: 0o755 });
    shop = createServer((request, response) => {
      const isAdmin = request.headers.authorization === `Bearer ${adminToken}`;
      response.writeHead(isAdmin ? 200 : 401, { 'content-type': 'application/json' });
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

  const run = (...args: string[]): Promise<Ended> =>
    new Promise((resolve) => {
      const environment = {
        PATH: `${folder}:${process.env['PATH']}`,
        TEST_CLUSTER: path.join(folder, 'cluster'),
      };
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
});
