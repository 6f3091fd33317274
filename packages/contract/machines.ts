/** `cgroup`: the kernel's CPU quota. `signals`: its stand-in, which stops and continues the processes. */
export const quotaMethods = ['cgroup', 'signals'] as const;
export type QuotaMethod = (typeof quotaMethods)[number];

/** Processes that share one CPU quota. */
export interface Machine {
  readonly name: string;
  readonly cores: number;
  readonly processes: readonly string[];
}

export interface MachineLoad extends Machine {
  readonly usedCores: number;
}

/** The machines of a shop, as its launcher has planned them. */
export interface ShopMachines {
  readonly method: QuotaMethod;
  readonly machines: readonly Machine[];
}

export interface MachineLoads {
  readonly method: QuotaMethod;
  readonly loads: readonly MachineLoad[];
}

/** Whether a machine runs an instance of a service, and not a server. */
export const isInstance = (machine: string): boolean => !/(^|-)(postgres|redis|nginx)(-\d+)?$/.test(machine);

/** A measurement of one second can exceed the quota a little, because CPU time is counted in steps of 10 ms. */
export const busyPercent = ({ cores, usedCores }: MachineLoad): number =>
  Math.min(100, Math.round((100 * usedCores) / cores));

/** Queues form before a machine has used all of its quota. */
export const isMachineFull = (load: MachineLoad): boolean => busyPercent(load) >= 80;

export const formatCores = (cores: number): string => `${cores} ${cores > 1 ? 'cores' : 'core'}`;

export const quotaMethodTexts: Readonly<Record<QuotaMethod, string>> = {
  cgroup: "the kernel's CPU quota",
  signals: "SIGSTOP and SIGCONT, a stand-in for the kernel's CPU quota that adds latency",
};

/** One sentence for a report; undefined for a shop without machines. */
export function describeMachines(shop: ShopMachines | undefined): string | undefined {
  if (shop === undefined || shop.machines.length === 0) return undefined;
  const sizes = [...new Set(shop.machines.map(({ cores }) => cores))];
  const texts = sizes.map((size) => {
    const names = shop.machines.filter(({ cores }) => cores === size).map(({ name }) => name);
    return names.length > 2
      ? `${names.length} × ${formatCores(size)}`
      : `${names.join(' and ')} with ${formatCores(size)}`;
  });
  return `Machines: ${texts.join(', ')}; limited by ${quotaMethodTexts[shop.method]}.`;
}
