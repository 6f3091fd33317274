// Runs `npm run deploy` with scripts in place of the tools, up to the upgrade. `npm run test:cluster` runs the rest.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findProgram } from '#bootstrap/install/find-program.mjs';
import { hashImageFiles } from '#bootstrap/build/image-files.mjs';
import { packChanges, writeArchive } from '#deploy/image-archive.js';
import { commandsOf, wordsOf } from '../../lint/docs/shell-commands.js';
import { findHelm, root } from './tools.js';

// A name of its own keeps the test away from the image that a developer's own deploy has stored in dist/deploy.
const cluster = `test-${process.pid}`;
const foldersOfCluster = ['kind', 'minikube'].map((tool) => join(root, 'dist/deploy', `${tool}-${cluster}`));
const outputs = mkdtempSync(join(tmpdir(), 'tristate-deploy-'));
function forgetImages() {
  for (const path of foldersOfCluster) rmSync(path, { recursive: true, force: true });
  writeFileSync(join(outputs, 'node'), 'docker.io/library/postgres:18\n');
}
beforeAll(async () => {
  const image = { config: { rootfs: { diff_ids: [] } }, layers: [] };
  await writeArchive(join(outputs, 'saved'), { image, names: [], changes: await packChanges(new Map()) });
  writeFileSync(join(outputs, 'hashes'), JSON.stringify({ system: 'a', files: hashImageFiles() }));
});
afterAll(() => {
  forgetImages();
  rmSync(outputs, { recursive: true });
});

const noCluster = { 'kind get clusters': 'true' };
const realHelm = findHelm() === 'helm' ? findProgram('helm') : findHelm();
const history = (...states) =>
  `echo '${JSON.stringify(states.map((status, index) => ({ revision: index + 1, status })))}'`;

/** Shell code for each beginning of a command. Together they describe an installed shop. */
const installed = {
  'helm version': 'echo v3.14.0+g3fc9f4b',
  'helm template': `exec '${realHelm}' "$@"`,
  'helm history': history('deployed'),
  'helm get values': `echo '{"services":{"account":{"canary":{"image":"tristate:tree-a"}}}}'`,
  'helm upgrade':
    'case "$*" in *--dry-run=server*) echo "{\\"manifest\\":\\"  image: redis:8\\"}";; *) echo end of the test; exit 1;; esac',
  'kind get clusters': `echo ${cluster}`,
  'kubectl get statefulsets': `echo '{"items":[]}'`,
  'kind get nodes': 'echo first; echo second',
  'kind get kubeconfig': 'echo server: own',
  'kubectl config view': 'echo server: own',
  'docker inspect': 'echo running',
  'docker run': `cat '${outputs}/hashes'`,
  'docker save': `cp '${outputs}/saved' "$3"`,
  'kind load': `tar -xOf "$3" index.json | grep -o 'docker.io[^"]*' >> '${outputs}/node'`,
  'docker exec': `cat '${outputs}/node'`,
  'minikube profile list': `echo '{"valid":[{"Name":"${cluster}"}]}'`,
  'minikube node list': String.raw`printf 'first\taddress\n'`,
};

function deploy(args, replies = {}, { env = {}, without = '', isRepeated = false } = {}) {
  if (!isRepeated) forgetImages();
  const folder = mkdtempSync(join(tmpdir(), 'tristate-deploy-'));
  const log = join(folder, 'calls');
  const cases = [replies, installed].flatMap(Object.entries).map(([start, code]) => `'${start}'*) ${code};;`);
  try {
    writeFileSync(log, '');
    for (const tool of ['docker', 'kind', 'minikube', 'kubectl', 'helm', 'ps', 'env'].filter(
      (name) => name !== without,
    )) {
      const script = `#!/bin/sh\nPATH=/usr/bin:/bin\necho "${tool} $*" >> '${log}'\ncase "${tool} $*" in\n${cases.join('\n')}\nesac\n`;
      writeFileSync(join(folder, tool), script, { mode: 0o755 });
    }
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ['bootstrap/scripts/deploy.mjs', '--cluster', cluster, ...args],
      {
        cwd: root,
        env: { PATH: folder, HOME: folder, ...env },
        encoding: 'utf8',
      },
    );
    return { status, stdout, stderr: stderr.trim(), calls: readFileSync(log, 'utf8') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const changes =
  /^\w+ (build|tag|create|start|load|image load|upgrade|delete|rollback) (?!.*--dry-run=server)/m;

describe('npm run deploy', () => {
  it('names its own context in each call', () => {
    const { calls } = deploy([]);
    expect(calls).toMatch(/--set image.tag=tree-[\da-f]{12} --set services.account.canary=null/);
    expect(calls.match(/^(helm|kubectl) (?!.*context kind-test-).*/gm)).toEqual(['helm version --short']);
  });

  it("shows the chart's warnings, and none of its other notes", () => {
    const notes = 'Place an order.\n\nWarning: no volumes.\n   a command\n\nGoodbye.';
    writeFileSync(join(outputs, 'preview'), JSON.stringify({ manifest: '', info: { notes } }));
    const { stdout } = deploy(['--dry-run'], { 'helm upgrade': `cat '${outputs}/preview'` });
    expect(stdout).toMatch(/\n! Warning: no volumes.\n +a command\n$/);
  });

  it('leaves customers behind only in the run that asks for it', () => {
    const replies = { 'helm get values': `echo '{"evolve":{"enabled":false}}'` };
    const choiceOf = (...args) => deploy(['--dry-run', ...args], replies).stdout.match(/evolve.enabled=\w+/g);
    expect(choiceOf('--stage', '8')).toEqual(['evolve.enabled=true']);
    expect(choiceOf('--set', 'evolve.enabled=false')).toEqual(['evolve.enabled=false']);
  });

  it('deletes data only with --delete-data, and only if the values are valid', () => {
    const deletions = (...args) =>
      deploy(['--minikube', ...args]).calls.match(/uninstall|delete \S+|rm -rf \S+/g);
    expect(deletions()).toBeNull();
    expect(deletions('--delete-data', '--set', 'services.order.replicas=0')).toBeNull();
    expect(deletions('--delete-data')).toEqual([
      'uninstall',
      'delete pods,persistentvolumeclaims',
      'rm -rf /tmp/hostpath-provisioner/shop/*-shop-tristate-*',
    ]);
  });

  it('builds and loads the image only once, until its parent image changes', () => {
    const work = (replies, isRepeated) =>
      deploy([], replies, { isRepeated }).calls.match(/docker build |kind load/g);
    expect(work({}, false)).toEqual(['docker build ', 'kind load']);
    expect(work({}, true)).toBeNull();
    expect(work({ 'docker image inspect': 'echo newer' }, true)).toEqual(['docker build ', 'kind load']);
  });

  it('reaches the node of minikube without the proxy', () => {
    const env = { HTTPS_PROXY: 'http://proxy.example:3128', no_proxy: 'corp' };
    const replies = {
      'minikube ip': 'echo 192.168.49.2',
      'helm history': 'echo "without $NO_PROXY"; exit 1',
    };
    expect(deploy(['--minikube'], replies, { env }).stderr).toContain('without corp,192.168.49.2');
  });

  it('warns of cgroup v1 before it creates a cluster', () => {
    const replies = { ...noCluster, 'docker info': `echo '{"CgroupVersion":"1"}'`, 'kind create': 'exit 1' };
    expect(deploy([], replies).stdout).toMatch(/! Docker uses cgroup v1[^]*\$ kind create/);
  });

  it('takes values and manifest from the same revision after a failed upgrade', () => {
    const { calls } = deploy([], { 'helm history': history('deployed', 'failed') });
    expect(new Set(calls.match(/helm get \w+ shop( --revision \d)?/g))).toEqual(
      new Set(['helm get values shop --revision 1', 'helm get manifest shop --revision 1']),
    );
  });

  it('keeps a proxy on loopback out of a new cluster, and pulls with Docker', () => {
    const env = { https_proxy: 'http://user:secret@127.0.0.1:7890' };
    const { calls, stdout, stderr } = deploy([], { ...noCluster, 'docker image inspect': 'exit 1' }, { env });
    expect(calls).toMatch(/^env -u https_proxy kind create cluster[^]*^docker pull redis:8/m);
    expect([stdout, stderr]).toEqual([
      expect.not.stringContaining('secret'),
      expect.stringContaining('end of the test'),
    ]);
    expect(readFileSync(join(foldersOfCluster[0], 'cluster.yaml'), 'utf8')).toContain(
      'listenAddress: 127.0.0.1',
    );
  });

  it("refuses a proxy on loopback in Docker's settings", () => {
    writeFileSync(
      join(outputs, 'config.json'),
      '{"proxies":{"default":{"httpsProxy": "http://localhost:7890"}}}',
    );
    const { calls, stderr } = deploy([], noCluster, { env: { DOCKER_CONFIG: outputs } });
    expect(stderr).toContain('config.json gives containers a proxy on loopback');
    expect(calls).not.toMatch(changes);
  });

  it.each([
    ['127.0.0.1:8081', [], true],
    ['0.0.0.0:8081', [], false],
    ['127.0.0.1:8081', ['--set', 'exposure.serviceType=ClusterIP'], false],
  ])('with the mapping %s and %j, opens the NodePort: %s', (mapping, args, isOpened) => {
    const { stdout } = deploy([...args, '--dry-run'], { 'docker port': `echo ${mapping}` });
    expect(/helm upgrade.*/.exec(stdout)[0].includes('exposure.nodePort=30080')).toBe(isOpened);
  });

  it.each(commandsOf('developer').flatMap((line) => /npm run deploy -- (.*)/.exec(line)?.[1] ?? []))(
    "only prints the tutorial's %s in a dry run",
    (options) => {
      const { status, stdout, calls } = deploy([...wordsOf(options), '--dry-run']);
      expect([status, stdout]).toEqual([0, expect.stringContaining('$ helm upgrade --install shop')]);
      expect(calls).not.toMatch(changes);
    },
  );

  it.each([
    [/^kind is missing: install it.*$/, 1, [], {}, { without: 'kind' }],
    [/^Docker is not running: start.*$/, 1, [], { 'docker version': 'exit 1' }, {}],
    [/^Helm 3.9.4 is too old/, 1, [], { 'helm version': 'echo v3.9.4' }, {}],
    [/^Helm 4.0.0 is too old/, 1, [], { 'helm version': 'echo v4.0.0' }, {}],
    [/synchronous/, 1, ['--set', 'postgres.synchronous=yes'], noCluster, {}],
    [/^Cannot read .*nope.yaml: there is no such file.$/, 1, ['--values', 'nope.yaml'], {}, {}],
    [/^No shop runs/, 1, ['--canary', 'account'], noCluster, {}],
    [
      /^Docker has 1.9 GiB of memory.*--small/,
      1,
      [],
      { ...noCluster, 'docker info': `echo '{"MemTotal":2050000000}'` },
      {},
    ],
    [/bad value.*shop is unchanged/s, 1, ['--dry-run'], { 'helm upgrade': 'echo bad value; exit 1' }, {}],
    [/Podman/, 1, [], { 'docker info': `echo '{"host":{}}'` }, {}],
    [/^--small would remove PostgreSQL/, 1, ['--small'], {}, {}],
    [/^acount cannot have a canary/, 1, ['--canary', 'acount'], {}, {}],
    [/cannot be used with/, 2, ['--canary', 'order', '--promote', 'order'], {}, {}],
    [/^npm has taken --dry-run/, 2, [], {}, { env: { npm_config_dry_run: 'true' } }],
    [
      /process 7\) is still changing/,
      1,
      [],
      { 'helm history': history('pending-install'), ps: 'echo " 7 helm install shop ."' },
      {},
    ],
  ])('says %s before it changes anything', (message, exitCode, args, replies, options) => {
    const { status, stderr, calls } = deploy(args, replies, options);
    expect([status, stderr]).toEqual([exitCode, expect.stringMatching(message)]);
    expect(calls).not.toMatch(changes);
  });

  it.each([
    ['second', [], { 'docker exec second': 'true' }],
    ['first', ['--minikube'], {}],
  ])('notices that a successful load has missed the node %s', (node, args, replies) => {
    expect(deploy(args, replies).stderr).toContain(`has not arrived on ${node}.`);
  });

  it.each([
    ['docker start second', { 'docker inspect': 'echo exited' }],
    ['kind export kubeconfig', { 'kubectl config view': 'echo server: foreign' }],
    ['helm rollback shop 1', { 'helm history': history('pending-install') }],
    [
      'kubectl delete secret sh.helm.release.v1.shop.v2',
      { 'helm history': history('deployed', 'pending-upgrade') },
    ],
  ])('recovers with %s', (command, replies) => {
    expect(deploy([], replies).calls).toMatch(new RegExp(`^${command}[^]*^helm upgrade`, 'm'));
  });

  it('makes buildx store the image, whichever builder is selected', () => {
    expect(deploy(['--dry-run'], { 'docker buildx': 'exit 1' }).stdout).toContain('$ docker build --tag');
    expect(deploy(['--dry-run'], { 'docker buildx': 'echo v0.20' }).stdout).toContain(
      '$ docker build --load --tag',
    );
  });

  it('uses the mirrors, but does not rename the image of a PostgreSQL that may run', () => {
    const { calls } = deploy([], {}, { env: { TRISTATE_MIRROR: 'm.example', TRISTATE_NPM_MIRROR: 'url' } });
    expect(calls).toContain('--build-arg TRISTATE_MIRROR --build-arg TRISTATE_NPM_MIRROR');
    expect(calls).toContain('--set images.redis=m.example/redis:8');
    expect(calls).not.toContain('images.postgres');
  });
});
