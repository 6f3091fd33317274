// The outputs of `docker info` are imitated after the engines' sources and their users' reports. No engine runs here.
import { expect, it } from '@jest/globals';
import { engineProblems, engineWarnings, loopbackProxies, minikubeMemory, readEngine } from './engine.js';

const read = (output: string) => readEngine({ read: () => Promise.resolve(output) });
const docker = { OperatingSystem: 'Ubuntu 24.04.1 LTS', OSType: 'linux', NCPU: 6, MemTotal: 2_054_500_352 };
const engineWith = (keys: object) => read(JSON.stringify({ ...docker, ...keys }));
const wsl = { KernelVersion: '6.6.87.2-microsoft-standard-WSL2' };
const onKind = { tool: 'kind', isSmall: false } as const;

it.each([
  ['Docker', { ProductLicense: 'Community Engine' }, 'its machine 4 GiB and 6 CPUs'],
  ['Docker on WSL 2', wsl, '.wslconfig'],
  ['Docker Desktop', { OperatingSystem: 'Docker Desktop' }, 'Settings > Resources'],
  ['Docker Desktop on WSL 2', { OperatingSystem: 'Docker Desktop', ...wsl }, 'memory=4GB'],
  ['Colima', { Name: 'colima' }, 'colima start --memory 4 --cpu 6'],
  ['OrbStack', { OperatingSystem: 'OrbStack' }, 'memory_mib 4096'],
])('accepts only the small shop on %s with 2 GiB, and names the setting', async (product, keys, cure) => {
  const engine = await engineWith(keys);
  expect(engine).toEqual({ product, memoryMiB: 1_959, cpus: 6, osType: 'linux' });
  expect(engineProblems(engine, onKind)).toEqual([expect.stringContaining(cure)]);
  expect(engineProblems(engine, { tool: 'minikube', isSmall: true })).toEqual([]);
});

it.each([
  ['Podman', { ...docker, OperatingSystem: 'fedora', ProductLicense: 'Apache-2.0' }],
  ['Podman', { host: { buildahVersion: '1.41.4', cpus: 2, memTotal: 4e9, os: 'linux' } }],
  ['Windows containers', { ...docker, OSType: 'windows' }],
])('refuses %s, whatever the size', async (reason, info) => {
  expect(engineProblems(await read(JSON.stringify(info)), onKind)).toEqual([expect.stringContaining(reason)]);
});

it.each(['', 'Usage:', 'null', '[]', '{}', '{"MemTotal":0,"NCPU":0,"OSType":"","Name":7}'])(
  'finds no facts and no problem in %j',
  async (output) => {
    const engine = await read(output);
    expect(engine).toEqual({});
    expect(engineProblems(engine, onKind)).toEqual([]);
  },
);

it('finds no facts if the command fails', async () => {
  expect(await readEngine({ read: () => Promise.reject(new Error('failed')) })).toEqual({});
});

it.each([
  [2_800, 2, false, /^$/],
  [1_800, 2, false, /needs about 3: .* -- --minikube --small`\.$/],
  [1_799, 2, false, /needs about 3: .* CPUs\.$/],
  [1_799, 2, true, /needs about 2: .* CPUs\.$/],
  [1_959, 1, false, /CPUs\.\n.* 1 CPU, .* CPUs\.$/],
  [7_900, 1, true, /^Docker has 1 CPU, .* 8 GiB and 2 CPUs\.$/],
])('offers --small only if it is enough: %d MiB, %d CPUs, small %s', (memoryMiB, cpus, isSmall, expected) => {
  expect(engineProblems({ memoryMiB, cpus }, { tool: 'minikube', isSmall }).join('\n')).toMatch(expected);
});

it('warns only of NetworkPolicies with kind on OrbStack', () => {
  const warn = (product, tool, hasNetworkPolicies) =>
    engineWarnings({ product }, { tool, hasNetworkPolicies });
  expect(warn('OrbStack', 'kind', true)).toEqual([expect.stringContaining('networkPolicy.enabled=false')]);
  expect(warn('OrbStack', 'kind', false)).toEqual([]);
  expect(warn('OrbStack', 'minikube', true)).toEqual([]);
  expect(warn('Colima', 'kind', true)).toEqual([]);
});

it.each([
  [2 ** 32 - 1, '4095m'],
  [2 ** 34, '4g'],
  [0, '4g'],
])('gives minikube of %d bytes %s', async (MemTotal, expected) => {
  expect(minikubeMemory(await engineWith({ MemTotal }))).toBe(expected);
});

it.each([
  'http://127.0.0.1:7890/',
  '127.1.2.3',
  'LOCALHOST:80',
  'socks5h://me:p@ss@[::1]:1',
  'me:pw@0.0.0.0:1',
])('names the variables with the proxy %s', (value) => {
  expect(loopbackProxies({ HTTP_PROXY: value, https_proxy: value, NO_PROXY: value })).toEqual([
    'HTTP_PROXY',
    'https_proxy',
  ]);
});

it.each(['', 'localhost.example', '127.0.0.1.example:80', 'http://localhost:1@proxy.example'])(
  'keeps the proxy %j',
  (value) => {
    expect(loopbackProxies({ HTTP_PROXY: value })).toEqual([]);
  },
);
