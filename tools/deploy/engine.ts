import { z } from 'zod';
import type { Shell } from './shell.js';

export type ClusterTool = 'kind' | 'minikube';

/** The container engine behind the `docker` command. A fact is missing if the engine does not report it. */
export interface Engine {
  readonly product?: keyof typeof resizeAdvice | 'Podman' | undefined;
  readonly memoryMiB?: number | undefined;
  readonly cpus?: number | undefined;
  readonly osType?: string | undefined;
  readonly cgroupVersion?: string | undefined;
}

/** A VM of 3 or 2 GiB reports up to a tenth less, which its kernel keeps. 1,800 is also minikube's minimum. */
const minMemoryMiB = { default: 2_700, small: 1_800 };
const minCpus = 2;
const maxMinikubeMemoryMiB = 4_096;

const resizeAdvice = {
  'Docker Desktop': (gib, cpus) => `choose ${gib} GB and ${cpus} CPUs under Settings > Resources`,
  'Docker Desktop on WSL 2': resizeWsl,
  'Docker on WSL 2': resizeWsl,
  Colima: (gib, cpus) => `run \`colima stop && colima start --memory ${gib} --cpu ${cpus}\``,
  OrbStack: (gib, cpus) =>
    `run \`orb config set memory_mib ${gib * 1_024} && orb config set cpu ${cpus} && orb stop && orb start\``,
  Docker: (gib, cpus) => `give its machine ${gib} GiB and ${cpus} CPUs`,
} satisfies Record<string, (gib: number, cpus: number) => string>;

function resizeWsl(gib: number, cpus: number): string {
  return `set \`memory=${gib}GB\` and \`processors=${cpus}\` under \`[wsl2]\` in %UserProfile%\\.wslconfig, and run \`wsl --shutdown\` in Windows`;
}

// Without a server, Docker's client prints zeros and empty strings.
const amount = z.number().positive().optional().catch(undefined);
const text = z.string().min(1).optional().catch(undefined);
const infoSchema = z.looseObject({
  MemTotal: amount,
  NCPU: amount,
  OSType: text,
  CgroupVersion: text,
  /** Only Podman's own client prints this key. */
  host: z.object({ memTotal: amount, cpus: amount, os: text }).optional(),
});

/** Never throws: an engine that does not respond, or prints something unknown, has no facts. */
export async function readEngine(shell: Pick<Shell, 'read'>): Promise<Engine> {
  try {
    const info = infoSchema.parse(JSON.parse(await shell.read(['docker', 'info', '--format', '{{json .}}'])));
    const { memTotal = info.MemTotal, cpus = info.NCPU, os = info.OSType } = info.host ?? {};
    return {
      product: productOf(info),
      memoryMiB: memTotal && Math.floor(memTotal / 2 ** 20),
      cpus,
      osType: os,
      cgroupVersion: info.CgroupVersion,
    };
  } catch {
    return {};
  }
}

function productOf(info: z.infer<typeof infoSchema>): Engine['product'] {
  const has = (key: string, pattern: RegExp): boolean => pattern.test(text.parse(info[key]) ?? '');
  // Docker's client drops the keys that Podman adds, but prints Podman's licence.
  if (info.host || has('ProductLicense', /^Apache-2\.0$/)) return 'Podman';
  if (has('OperatingSystem', /^OrbStack/)) return 'OrbStack';
  if (has('Name', /^colima(-|$)/)) return 'Colima';
  const docker = has('OperatingSystem', /^Docker Desktop/) ? 'Docker Desktop' : 'Docker';
  if (has('KernelVersion', /microsoft/i)) return `${docker} on WSL 2`;
  return info.OSType === undefined ? undefined : docker;
}

/** Returns one sentence, with the cure, for each reason why the shop cannot run. A missing fact is no reason. */
export function engineProblems(engine: Engine, shop: { tool: ClusterTool; isSmall: boolean }): string[] {
  const { product = 'Docker', memoryMiB = minMemoryMiB.default, cpus = minCpus, osType } = engine;
  if (product === 'Podman')
    return [
      '`docker` leads to Podman, which this command does not support: install Docker or Colima, unset DOCKER_HOST, and select that engine with `docker context use`.',
    ];
  if (osType === 'windows')
    return [
      'Docker runs Windows containers: choose "Switch to Linux containers" in the menu of Docker Desktop.',
    ];
  // The advice leaves room for the build, and lowers neither setting.
  const advice = resizeAdvice[product](Math.max(4, Math.ceil(memoryMiB / 1_024)), Math.max(minCpus, cpus));
  const fitsSmall = memoryMiB >= minMemoryMiB.small && cpus >= minCpus;
  const cure = fitsSmall
    ? `${advice}, or use \`npm run deploy -- ${shop.tool === 'minikube' ? '--minikube ' : ''}--small\``
    : advice;
  const problems: string[] = [];
  if (memoryMiB < minMemoryMiB[shop.isSmall ? 'small' : 'default'])
    problems.push(
      `${product} has ${(memoryMiB / 1_024).toFixed(1)} GiB of memory, and the shop needs about ${shop.isSmall ? 2 : 3}: ${cure}.`,
    );
  if (cpus < minCpus) problems.push(`${product} has ${cpus} CPU, and the shop needs ${minCpus}: ${cure}.`);
  return problems;
}

/** Returns one sentence for each fault that only some versions of the tools have. */
export function engineWarnings(
  engine: Engine,
  shop: { tool: ClusterTool; hasNetworkPolicies: boolean },
): string[] {
  if (engine.product !== 'OrbStack' || shop.tool !== 'kind' || !shop.hasNetworkPolicies) return [];
  return [
    'On OrbStack, kind 0.32 or newer can cut off pods that have a NetworkPolicy: if the shop does not become ready, add `--set networkPolicy.enabled=false`.',
  ];
}

/** Returns a warning for a new cluster under cgroup v1. It is no refusal, because an older node image still works. */
export function cgroupWarning({ cgroupVersion, product }: Engine): string | undefined {
  if (cgroupVersion !== '1') return undefined;
  const cure = product?.endsWith('WSL 2')
    ? 'run `wsl --update` and `wsl --shutdown` in Windows'
    : 'boot its machine with `systemd.unified_cgroup_hierarchy=1`';
  return `Docker uses cgroup v1, on which Kubernetes 1.35 and newer do not start, as under kind 0.31. If the cluster fails to start, ${cure}.`;
}

/** Returns the value for `minikube start --memory`, which must not exceed the engine's memory in whole MiB. */
export function minikubeMemory({ memoryMiB = maxMinikubeMemoryMiB }: Engine): string {
  return memoryMiB < maxMinikubeMemoryMiB ? `${memoryMiB}m` : `${maxMinikubeMemoryMiB / 1_024}g`;
}

/**
 * Returns the names of the proxy variables that kind would copy into a node, where loopback is the node itself.
 * Never print their values, which can contain passwords.
 */
export function loopbackProxies(env: NodeJS.ProcessEnv): string[] {
  const loopback = /^(\w+:\/\/)?(.*@)?(localhost\.?|127(\.\d+){1,3}|\[::1?\]|0\.0\.0\.0)(:\d*)?(\/[^@]*)?$/i;
  const names = ['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'];
  return names.filter((name) => loopback.test(env[name]?.trim() ?? ''));
}
