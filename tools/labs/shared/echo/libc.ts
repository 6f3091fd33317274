import { constants } from 'node:os';
import type { Refusal } from './server-messages.js';

/** Thrown by a model that the system refuses. */
export class Refused extends Error {
  constructor(readonly refusal: Refusal) {
    super(refusal.code);
    this.name = 'Refused';
  }
}

const prototypes = {
  socket: 'int socket(int, int, int)',
  setsockopt: 'int setsockopt(int, int, int, void *, uint)',
  bind: 'int bind(int, void *, uint)',
  getsockname: 'int getsockname(int, void *, void *)',
  listen: 'int listen(int, int)',
  accept4: 'int accept4(int, void *, void *, int)',
  read: 'long read(int, void *, size_t)',
  write: 'long write(int, void *, size_t)',
  close: 'int close(int)',
  dup: 'int dup(int)',
  poll: 'int poll(void *, ulong, int)',
  epoll_create1: 'int epoll_create1(int)',
  epoll_ctl: 'int epoll_ctl(int, int, int, void *)',
  epoll_wait: 'int epoll_wait(int, void *, int, int)',
  // The C library has no functions for these two. The first argument is the number of the call.
  io_uring_setup: 'long syscall(long, uint, void *)',
  io_uring_enter: 'long syscall(long, int, uint, uint, uint, void *, size_t)',
} as const;

const [PROT_READ, PROT_WRITE, MAP_SHARED, MAP_PRIVATE, MAP_ANONYMOUS] = [1, 2, 1, 2, 0x20];
const MAP_FAILED = 0xffff_ffff_ffff_ffffn;

/** A result below zero is a negative errno, as the kernel itself returns it. */
type SystemCall = (...values: readonly Value[]) => number;
type Value = number | NodeJS.TypedArray | null;
/** Blocks a thread of libuv's pool instead of the caller. Any result below zero is an error. */
type WaitingCall = (...values: readonly Value[]) => Promise<number>;

/** Memory outside of V8, which never moves or frees it. The system may therefore write into it at any time. */
export interface SharedMemory {
  readonly address: number;
  readonly memory: ArrayBuffer;
}

export type Libc = Readonly<Record<keyof typeof prototypes, SystemCall>> & {
  /** @param fd of an io_uring, whose queue begins at the offset; without it, the memory is new and empty */
  mapMemory(bytes: number, fd?: number, offset?: number): SharedMemory;
};

/** The C library, and its calls that wait in a thread of libuv's pool. */
export async function loadReadInPool(): Promise<{
  readonly libc: Libc;
  readonly wait: Readonly<Record<'read' | 'accept4', WaitingCall>>;
}> {
  const koffi = await loadKoffi();
  // Before the first call. Each waiting call has a stack of its own.
  koffi.config({
    async_stack_size: 65_536,
    async_heap_size: 65_536,
    resident_async_pools: 32,
    max_async_calls: 2_048,
  });
  const library = koffi.load(null);
  const inPool = (prototype: string): WaitingCall => {
    const call = library.func(prototype);
    return (...values) =>
      new Promise((resolve, reject) =>
        call.async(...values, (error: Error | null, result: number) =>
          error === null ? resolve(result) : reject(error),
        ),
      );
  };
  const wait = { read: inPool(prototypes.read), accept4: inPool(prototypes.accept4) };
  return { libc: await loadLibc(), wait };
}

async function loadKoffi() {
  if (process.platform !== 'linux') throw new Refused({ code: 'platform', platform: process.platform });
  const { default: koffi } = await import('koffi').catch(() => {
    throw new Refused({ code: 'no-native-calls' });
  });
  return koffi;
}

/** Loads the C library. Only the servers of a lab do so: an error in foreign code ends its whole process. */
export async function loadLibc(): Promise<Libc> {
  const koffi = await loadKoffi();
  const library = koffi.load(null);
  const calls = Object.entries(prototypes).map(([name, prototype]) => {
    const call = library.func(prototype);
    const checked: SystemCall = (...values) => {
      const result = call(...values);
      // At once: any other call may change errno.
      return result < 0 ? -koffi.errno() : result;
    };
    return [name, checked];
  });
  const mmap = library.func<bigint>('void *mmap(void *, size_t, int, int, int, long)');
  const mapMemory: Libc['mapMemory'] = (bytes, fd = -1, offset = 0) => {
    const flags = fd < 0 ? MAP_PRIVATE | MAP_ANONYMOUS : MAP_SHARED;
    const address = mmap(null, bytes, PROT_READ | PROT_WRITE, flags, fd, offset);
    if (address === MAP_FAILED) demand('mmap', -koffi.errno());
    return { address: Number(address), memory: koffi.view(address, bytes) };
  };
  return { ...(Object.fromEntries(calls) as Libc), mapMemory };
}

/** @throws Refused if a call has failed that the model cannot do without */
export function demand(call: string, result: number): number {
  if (result >= 0) return result;
  const [errno = String(-result)] =
    Object.entries(constants.errno).find(([, value]) => value === -result) ?? [];
  throw new Refused({ code: 'system-call', call, errno });
}
