// Runs `npm run deploy` with scripts in place of the tools, up to the upgrade. `npm run test:cluster` runs the rest.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { findProgram } from '#bootstrap/find-program.mjs';
import { hashFiles } from '#bootstrap/folders.mjs';
import { commandsOf, wordsOf } from '../docs/shell-commands.js';
import { findHelm, root } from './tools.js';

const tag = `tree-${hashFiles(['Dockerfile'], 'content\n').slice(0, 12)}`;
const realHelm = findHelm() === 'helm' ? findProgram('helm') : findHelm();
const history = (...states) =>
  `echo '${JSON.stringify(states.map((status, index) => ({ revision: index + 1, status })))}'`;

/** Shell code for each beginning of a command. Together they describe an installed shop. */
const installed = {
  'helm version': 'echo v3.14.0+g3fc9f4b',
  'helm template': `exec '${realHelm}' "$@"`,
  'helm history': history('deployed'),
  'helm get values': `echo '{"services":{"account":{"canary":{"image":"tristate:tree-a"}}}}'`,
  'helm upgrade': 'case "$*" in *--dry-run=server) ;; *) echo end of the test; exit 1;; esac',
  'kind get clusters': 'echo tristate',
  'kind get nodes': 'echo first; echo second',
  'kind get kubeconfig': 'echo server: own',
  'kubectl config view': 'echo server: own',
  'docker inspect': 'echo running',
  'docker run': 'echo content',
  'docker exec': `echo docker.io/library/tristate:${tag}; echo docker.io/library/postgres:18`,
  'minikube profile list': `echo '{"valid":[{"Name":"tristate"}]}'`,
  'minikube node list': String.raw`printf 'first\taddress\n'`,
};

function deploy(args, replies = {}, { env = {}, without = '' } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'tristate-deploy-'));
  const log = join(folder, 'calls');
  const cases = [replies, installed].flatMap(Object.entries).map(([start, code]) => `'${start}'*) ${code};;`);
  try {
    writeFileSync(log, '');
    for (const tool of ['docker', 'kind', 'minikube', 'kubectl', 'helm', 'ps'].filter(
      (name) => name !== without,
    )) {
      const script = `#!/bin/sh\necho "${tool} $*" >> '${log}'\ncase "${tool} $*" in\n${cases.join('\n')}\nesac\n`;
      writeFileSync(join(folder, tool), script, { mode: 0o755 });
    }
    const { status, stdout, stderr } = spawnSync(process.execPath, ['bootstrap/deploy.mjs', ...args], {
      cwd: root,
      env: { PATH: folder, HOME: folder, ...env },
      encoding: 'utf8',
    });
    return { status, stdout, stderr: stderr.trim(), calls: readFileSync(log, 'utf8') };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const changes = /^\w+ (build|tag|create|start|load|image load|upgrade|delete|rollback) /m;

describe('npm run deploy', () => {
  it('names its own context in each call, and loads no image that the nodes have', () => {
    const { calls } = deploy(['--cluster', 'mine'], { 'kind get clusters': 'echo mine' });
    expect(calls).toContain(`--set image.tag=${tag} --set services.account.canary=null`);
    expect(calls.match(/^(helm|kubectl) (?!.*context kind-mine\b).*/gm)).toEqual(['helm version --short']);
    expect(calls).not.toContain('kind load');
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
    [/synchronous/, 1, ['--cluster', 'new', '--set', 'postgres.synchronous=yes'], {}, {}],
    [/^Cannot read .*nope.yaml: there is no such file.$/, 1, ['--values', 'nope.yaml'], {}, {}],
    [/^No shop runs/, 1, ['--cluster', 'new', '--canary', 'account'], {}, {}],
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

  it('builds incrementally only if Docker has buildx', () => {
    expect(deploy(['--dry-run'], { 'docker buildx': 'exit 1' }).stdout).toContain('$ docker build --tag');
    const [, file] = /--file (\S+)/.exec(deploy(['--dry-run'], { 'docker buildx': 'echo v0.20' }).stdout);
    expect(readFileSync(join(root, file), 'utf8')).toMatch(
      /^RUN --mount=.* \/image$[^]*^COPY --from=build \/image /m,
    );
  });

  it('uses the mirrors, but does not rename the image of a PostgreSQL that may run', () => {
    const { calls } = deploy([], {}, { env: { TRISTATE_MIRROR: 'm.example/', TRISTATE_NPM_MIRROR: 'url' } });
    expect(calls).toContain('--build-arg TRISTATE_MIRROR --build-arg TRISTATE_NPM_MIRROR');
    expect(calls).toContain('--set images.redis=m.example/redis:8');
    expect(calls).not.toContain('images.postgres');
  });
});
