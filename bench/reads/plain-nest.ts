import { spawn, type ChildProcess } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { ForkedProcess } from '#shop-access/forked-process.js';
import { findServer } from '#launcher/system/find-server.js';
import { errorLogArguments } from '#launcher/servers/nginx.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { answersOk } from '#launcher/system/readiness.js';

/** As many as the shop has of inventory. */
const instanceCount = 2;
const startMs = 10_000;

/** The shop's own Redis, and its database of the products. */
interface PeerStores {
  readonly redisPort: number;
  readonly redisPassword: string;
  readonly databaseUrl: string;
}

/** The peer for reads: instances of plain-nest-service.ts behind an nginx that has only keep-alive. */
export class PlainNest {
  private constructor(
    readonly port: number,
    readonly instances: readonly ForkedProcess[],
    private readonly nginx: ChildProcess,
  ) {}

  /**
   * @param path of a product, which shows when the peer is ready
   * @param folder for the files of nginx
   */
  static async start(path: string, stores: PeerStores, folder: string): Promise<PlainNest> {
    const { redisPort, redisPassword, databaseUrl } = stores;
    const program = join(import.meta.dirname, 'plain-nest-service.js');
    const env = {
      ...process.env,
      NODE_ENV: 'production',
      REDIS_PASSWORD: redisPassword,
      DATABASE_URL: databaseUrl,
    };
    const instances = Array.from(
      { length: instanceCount },
      () => new ForkedProcess('Plain Nest', program, [String(redisPort)], { env, execArgv: [] }),
    );
    const ports = await Promise.all(instances.map((instance) => instance.next<number>()));
    const [port = 0] = await findFreePorts(1);
    // If root starts nginx, its worker runs as another user.
    chmodSync(folder, 0o755);
    writeFileSync(join(folder, 'nginx.conf'), renderNginx(port, ports));
    const command = findServer('nginx');
    const args = ['-p', `${folder}/`, '-c', 'nginx.conf', ...errorLogArguments(command)];
    const peer = new PlainNest(port, instances, spawn(command, args, { stdio: 'ignore' }));
    if (await waitFor(() => answersOk(port, path), { timeoutMs: startMs })) return peer;
    peer.close();
    throw new Failure('Plain Nest does not respond through its nginx.');
  }

  close(): void {
    this.nginx.kill('SIGTERM');
    for (const instance of this.instances) instance.kill();
  }
}

/** On two cores, the peer is faster with one worker than with two. */
function renderNginx(port: number, instancePorts: readonly number[]): string {
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];
  return `daemon off;
worker_processes 1;
pid nginx.pid;
events {}
http {
  access_log off;
  keepalive_requests 100000;
  ${temporaryPaths.map((name) => `${name}_temp_path ${name};`).join(' ')}
  upstream products {
    ${instancePorts.map((one) => `server 127.0.0.1:${one};`).join(' ')}
    keepalive 128;
    keepalive_requests 100000;
  }
  server {
    listen 127.0.0.1:${port};
    location / {
      proxy_pass http://products;
      proxy_http_version 1.1;
      proxy_set_header Connection "";
    }
  }
}
`;
}
