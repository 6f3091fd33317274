import { constants } from 'node:os';
import { demand, type Libc } from '../../shared/echo/libc.js';

/** Numbers of the two system calls, which all processors share. */
const [setupNumber, enterNumber] = [425, 426];
const IORING_ENTER_GETEVENTS = 1;
const [submissionsOffset, entriesOffset] = [0, 0x1000_0000];
const [submissionWords, completionWords] = [16, 4];
const maxQueued = 4_096;

/** With the numbers of the system. */
export const operations = { accept: 13, send: 26, receive: 27 } as const;
type Operation = (typeof operations)[keyof typeof operations];

/** The two queues that a program shares with the system: operations to do, and their results. */
export class IoRing {
  private readonly fd: number;
  /** Heads, tails and results; positions count words of four bytes. */
  private readonly queues: Int32Array;
  private readonly entries: Int32Array;
  private readonly at: Readonly<
    Record<'tail' | 'mask' | 'doneHead' | 'doneTail' | 'doneMask' | 'done', number>
  >;
  private unsent = 0;

  /** @throws Refused if the system forbids io_uring, as it does in most containers */
  constructor(private readonly libc: Libc) {
    // struct io_uring_params: ten words, then ten each for the offsets of the two queues.
    const params = new Int32Array(30);
    this.fd = demand('io_uring_setup', libc.io_uring_setup(setupNumber, maxQueued, params));
    const word = (index: number): number => (params[index] ?? 0) / 4;
    const [sent, done] = [10, 20];
    this.at = {
      tail: word(sent + 1),
      mask: word(sent + 2),
      doneHead: word(done),
      doneTail: word(done + 1),
      doneMask: word(done + 2),
      done: word(done + 5),
    };
    const doneCount = params[1] ?? 0;
    const array = word(sent + 6);
    const words = Math.max(array + maxQueued, this.at.done + doneCount * completionWords);
    this.queues = new Int32Array(libc.mapMemory(4 * words, this.fd, submissionsOffset).memory);
    const bytes = 4 * maxQueued * submissionWords;
    this.entries = new Int32Array(libc.mapMemory(bytes, this.fd, entriesOffset).memory);
    // The queue refers to entries by their index. Here both have the same order.
    for (let index = 0; index < maxQueued; index += 1) this.queues[array + index] = index;
  }

  /** Queues an operation. The next call of `exchange` passes it to the system. */
  queue(operation: Operation, fd: number, address = 0, bytes = 0): void {
    if (this.unsent === maxQueued) this.enter(0);
    const { queues, entries, at } = this;
    const tail = queues[at.tail] ?? 0;
    // struct io_uring_sqe. All other words stay zero.
    const entry = (tail & (queues[at.mask] ?? 0)) * submissionWords;
    entries[entry] = operation;
    entries[entry + 1] = fd;
    entries[entry + 4] = address | 0;
    entries[entry + 5] = address / 2 ** 32;
    entries[entry + 6] = bytes;
    // Two words that come back with the result.
    entries[entry + 8] = fd;
    entries[entry + 9] = operation;
    // Last, since the system may read the entry from now on.
    Atomics.store(queues, at.tail, tail + 1);
    this.unsent += 1;
  }

  /** Passes all queued operations to the system, waits for at least one result, and handles all that are there. */
  exchange(handle: (operation: Operation, fd: number, result: number) => void): void {
    this.enter(1);
    const { queues, at } = this;
    const mask = queues[at.doneMask] ?? 0;
    let head = queues[at.doneHead] ?? 0;
    while (head !== Atomics.load(queues, at.doneTail)) {
      // struct io_uring_cqe: the two words of the entry, and the result.
      const done = at.done + (head & mask) * completionWords;
      const [fd, operation, result] = [queues[done] ?? 0, queues[done + 1], queues[done + 2] ?? 0];
      head = (head + 1) | 0;
      Atomics.store(queues, at.doneHead, head);
      handle(operation as Operation, fd, result);
    }
  }

  private enter(minResults: number): void {
    const flags = IORING_ENTER_GETEVENTS;
    const sent = this.libc.io_uring_enter(enterNumber, this.fd, this.unsent, minResults, flags, null, 0);
    if (sent === -constants.errno.EINTR) return;
    this.unsent -= demand('io_uring_enter', sent);
  }
}
