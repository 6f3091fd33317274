// Makes a node of kind really pull images, and slowly, in a network without a registry. The node keeps the layers under
// another name. It gets only a new manifest from this registry: the former text, followed by one space in each second.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { linesOf, run } from './commands.js';

interface Manifest {
  readonly mediaType: string;
  readonly text: string;
  readonly pullSeconds: number;
}

const hostsFolder = '/etc/containerd/certs.d/docker.io';

/** @param pullSeconds the duration of each pull, by the name of an official image without its tag */
export async function withSlowRegistry<Result>(
  node: string,
  pullSeconds: Readonly<Record<string, number>>,
  work: () => Promise<Result>,
): Promise<Result> {
  const manifests = new Map<string, Manifest>();
  for (const [name, seconds] of Object.entries(pullSeconds))
    manifests.set(name, { ...(await hideImage(node, name)), pullSeconds: seconds });
  const server = createServer(({ method, url = '' }, response) => {
    const manifest = manifests.get(/^\/v2\/library\/([^/]+)\/manifests\//.exec(url)?.[1] ?? '');
    if (manifest === undefined) response.writeHead(404).end();
    else sendSlowly(manifest, response, method === 'HEAD');
  });
  const format = '{{.NetworkSettings.Networks.kind.Gateway}}';
  const gateway = (await run('docker', 'inspect', '--format', format, node)).trim();
  await once(server.listen(0, gateway), 'listening');
  try {
    const hosts = `server = "http://${gateway}:${(server.address() as AddressInfo).port}"`;
    const script = `mkdir -p ${hostsFolder} && echo '${hosts}' > ${hostsFolder}/hosts.toml`;
    await run('docker', 'exec', node, 'sh', '-c', script);
    return await work();
  } finally {
    server.close().closeAllConnections();
    await run('docker', 'exec', node, 'rm', '-rf', hostsFolder);
  }
}

/** Renames an image in the node. @returns its manifest */
async function hideImage(node: string, name: string): Promise<Omit<Manifest, 'pullSeconds'>> {
  const ctr = (...args: string[]): Promise<string> =>
    run('docker', 'exec', node, 'ctr', '--namespace', 'k8s.io', ...args);
  const row = linesOf(await ctr('images', 'list')).find((line) =>
    line.startsWith(`docker.io/library/${name}:`),
  );
  const [reference, mediaType, digest] = row?.split(/ +/) ?? [];
  if (!reference || !mediaType || !digest) throw new Error(`${node} has no image ${name}`);
  await ctr('images', 'tag', '--force', reference, `cluster.test/hidden/${name}:1`);
  await ctr('images', 'remove', reference);
  return { mediaType, text: await ctr('content', 'get', digest) };
}

function sendSlowly(
  { mediaType, text, pullSeconds }: Manifest,
  response: ServerResponse,
  isHead: boolean,
): void {
  const whole = text + ' '.repeat(pullSeconds);
  response.writeHead(200, {
    'content-type': mediaType,
    'content-length': Buffer.byteLength(whole),
    'docker-content-digest': `sha256:${createHash('sha256').update(whole).digest('hex')}`,
  });
  if (isHead) return void response.end();
  response.write(text);
  let spacesLeft = pullSeconds;
  const timer = setInterval(() => {
    spacesLeft -= 1;
    if (spacesLeft > 0) response.write(' ');
    else if (spacesLeft === 0) response.end(' ');
  }, 1_000);
  response.once('close', () => clearInterval(timer));
}
