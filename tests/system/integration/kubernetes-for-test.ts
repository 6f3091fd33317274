import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { Failure } from '#client/failure.js';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { addKubernetes } from '../../all/cluster/kubernetes-programs.js';
import { waitUntil } from '../e2e/wait-until.js';

const startDeadlineMs = 90_000;
const commandMs = 30_000;
const token = 'operator';

/** API server and controllers of Kubernetes, without nodes. */
export class KubernetesForTest {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'kubernetes-'));
  private readonly processes: ChildProcess[] = [];

  /** @param store URLs of its members */
  async start(store: readonly string[]): Promise<void> {
    if (!addKubernetes()) throw new Failure('Kubernetes cannot be installed. This needs micromamba.');
    const [port = 0] = await findFreePorts(1);
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
    const signingKey = this.write('private.pem', privateKey.export({ type: 'pkcs1', format: 'pem' }));
    const verifyingKey = this.write('public.pem', publicKey.export({ type: 'spki', format: 'pem' }));
    const kubeconfig = this.write('kubeconfig', JSON.stringify(connectionTo(port)));
    this.run('kube-apiserver', {
      'etcd-servers': store.join(','),
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': String(port),
      'cert-dir': path.join(this.folder, 'certificates'),
      'service-cluster-ip-range': '10.96.0.0/16',
      'service-account-issuer': 'https://kubernetes',
      'service-account-key-file': verifyingKey,
      'service-account-signing-key-file': signingKey,
      'token-auth-file': this.write('tokens.csv', `${token},operator,1,"system:masters"\n`),
      'authorization-mode': 'RBAC',
    });
    await waitUntil('the API server is ready', startDeadlineMs, async () =>
      (await this.kubectl('get', '--raw', '/readyz').catch(() => '')) === 'ok' ? true : undefined,
    );
    this.run('kube-controller-manager', {
      kubeconfig,
      'secure-port': '0',
      'leader-elect': 'false',
      'service-account-private-key-file': signingKey,
    });
  }

  /** Output of a command. */
  async kubectl(...args: string[]): Promise<string> {
    const all = [`--kubeconfig=${path.join(this.folder, 'kubeconfig')}`, ...args];
    const { stdout } = await promisify(execFile)(findServer('kubectl'), all, { timeout: commandMs });
    return stdout.trim();
  }

  /** Starts a watch. @returns the lines so far */
  watch(...args: string[]): () => string[] {
    const all = [`--kubeconfig=${path.join(this.folder, 'kubeconfig')}`, 'get', ...args, '--watch'];
    const child = spawn(findServer('kubectl'), all, { stdio: ['ignore', 'pipe', 'ignore'] });
    this.processes.push(child);
    let output = '';
    child.stdout.on('data', (text) => {
      output += String(text);
    });
    return () => output.split('\n').slice(0, -1);
  }

  stop(): void {
    for (const child of this.processes) child.kill('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }

  private run(program: string, options: Readonly<Record<string, string>>): void {
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    this.processes.push(spawn(findServer(program), args, { stdio: 'ignore' }));
  }

  private write(name: string, content: string | Buffer): string {
    const file = path.join(this.folder, name);
    writeFileSync(file, content, { mode: 0o600 });
    return file;
  }
}

function connectionTo(port: number): object {
  const cluster = { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  return {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
}
