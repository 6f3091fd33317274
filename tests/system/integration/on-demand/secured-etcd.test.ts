import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { prepareExternalStore } from '#launcher/servers/external-store.js';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { readStoreAccess, storeVariables } from '#service-kit/config/store-config.js';
import { StoreClient, type StoreAccess } from '#service-kit/store/store-client.js';
import { observeStore } from '#service-kit/traffic/observe-store.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { newCertificateForTest } from '../certificate-for-test.js';
import { etcdctl } from '../etcd-for-test.js';
import { newMetricsForTest } from '../postgres-for-test.js';

const deadlineMs = 30_000;

describe.each(['simple', 'jwt'])('an etcd with TLS, client certificates, a login and %s tokens', (tokens) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'tristate-etcd-'));
  const file = (name: string): string => path.join(folder, name);
  const [ca, certificate, key] = [file('ca.crt'), file('server.crt'), file('server.key')];
  const environment = {
    TRISTATE_STORE_USER: 'shop',
    TRISTATE_STORE_PASSWORD_FILE: file('password'),
    TRISTATE_STORE_CA_FILE: ca,
    TRISTATE_STORE_CERT_FILE: certificate,
    TRISTATE_STORE_KEY_FILE: key,
  };
  let etcd: ChildProcess;
  let url: string;

  const control = (command: string, input = '') =>
    etcdctl(url, [`--cacert=${ca}`, `--cert=${certificate}`, `--key=${key}`, ...command.split(' ')], {
      input,
    });
  const prepare = (change: object = {}, urls = url) =>
    prepareExternalStore(
      { dataFolder: folder, state: { id: 'id', clusterRecordPath: file('cluster.json') } },
      urls,
      { ...environment, ...change },
    );
  const readAccess = async () => readStoreAccess(storeVariables.parse(await prepare())) as StoreAccess;

  beforeAll(async () => {
    newCertificateForTest(folder);
    writeFileSync(file('password'), 'of-shop\n');
    const [client = 0, peer = 0] = await findFreePorts(2);
    url = `https://localhost:${client}`;
    const args = [
      `--listen-client-urls=https://127.0.0.1:${client}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-cluster=default=http://127.0.0.1:${peer}`,
      `--cert-file=${certificate}`,
      `--key-file=${key}`,
      `--trusted-ca-file=${ca}`,
      `--auth-token=${tokens === 'jwt' ? `jwt,priv-key=${key},sign-method=RS256` : tokens}`,
    ];
    etcd = spawn(findServer('etcd'), args, { cwd: folder, stdio: 'ignore' });
    await waitUntil(
      'etcd has a leader',
      deadlineMs,
      async () => (await control('get a')).code === 0 || undefined,
    );
    for (const command of [
      'user add root:of-root',
      'user add shop:of-shop',
      'role add shop',
      'role grant-permission shop --prefix=true readwrite /tristate/',
      'user grant-role shop shop',
      'auth enable',
    ]) {
      const { code, errors } = await control(command);
      if (code !== 0) throw new Error(errors);
    }
  });
  afterAll(async () => {
    if (etcd.kill('SIGKILL')) await once(etcd, 'exit');
    rmSync(folder, { recursive: true });
  });

  it('keeps keys and leases, and no request fails when the token becomes invalid', async () => {
    const client = new StoreClient(await readAccess());
    const endTokens = async (): Promise<void> => {
      const changed = await control('--user=root:of-root user passwd shop --interactive=false', 'of-shop\n');
      expect(changed).toMatchObject({ code: 0 });
    };
    try {
      const granted = await client.grant(60, deadlineMs);
      const lease = granted.outcome === 'success' ? granted.reply.ID : 0n;
      await endTokens();
      const put = { key: Buffer.from(`${client.prefix}a`), value: Buffer.from('1'), lease };
      expect(await client.put(put, deadlineMs)).toMatchObject({ outcome: 'success' });
      await endTokens();
      expect(await client.keepAlive(lease, deadlineMs)).toMatchObject({ reply: { TTL: 60n } });
      expect((await control('--user=root:of-root get --prefix /')).output).toBe('/tristate/shops/id/a\n1\n');
    } finally {
      client.close();
    }
  });

  it('shows its leader to the console of a shop that logs in as root', async () => {
    const { traffic } = newMetricsForTest();
    const close = observeStore([url], traffic, {
      ...(await readAccess()),
      user: 'root',
      password: 'of-root',
    });
    const leader = waitUntil('a leader', deadlineMs, () => traffic.pulse('control-plane').storeLeader);
    expect(await leader.finally(close)).toBe('store-1');
  });

  const noClientCertificate = { TRISTATE_STORE_CERT_FILE: '', TRISTATE_STORE_KEY_FILE: '' };
  it.each([
    ['rejects the user or the password', { TRISTATE_STORE_USER: 'root' }],
    ['requires a login', { TRISTATE_STORE_USER: '', TRISTATE_STORE_PASSWORD_FILE: '' }],
    ['does not let this user read and write', { TRISTATE_STORE_PREFIX: '/other/' }],
    ['unknown authority', { TRISTATE_STORE_CA_FILE: '' }],
    ['client certificate', noClientCertificate],
    ['needs both', { TRISTATE_STORE_KEY_FILE: '' }],
    ['cannot be used as a PEM file', { TRISTATE_STORE_CA_FILE: file('password') }],
    ['key values mismatch', { TRISTATE_STORE_KEY_FILE: file('ca.key') }],
  ])('stops the start with "%s"', async (cause, change) => {
    await expect(prepare(change)).rejects.toThrow(cause);
  });

  it('is refused at an address that its certificate does not name, and without https://', async () => {
    await expect(prepare({}, url.replace('localhost', '127.0.0.1'))).rejects.toThrow('for another host');
    const clear = url.replace('https', 'http');
    await expect(prepare({}, clear)).rejects.toThrow('is not encrypted');
    await expect(prepare({ ...noClientCertificate, TRISTATE_STORE_CA_FILE: '' }, clear)).rejects.toThrow(
      'may require https://',
    );
  });
});
