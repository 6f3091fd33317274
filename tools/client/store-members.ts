import { Failure } from './failure.js';

/** State of a member of the replicated store. */
export interface StoreMemberState {
  readonly name: string;
  /** In hexadecimal, as in `etcdctl`. */
  readonly id: string;
  readonly pid: number;
  readonly role: 'leader' | 'follower' | 'learner' | 'no leader';
  /** Name of the leader that this member knows. */
  readonly leader: string | null;
  readonly term: number;
  readonly committedIndex: number;
  readonly appliedIndex: number;
  /** Of the latest 1,000 writes to the log. */
  readonly fsyncP99Ms: number | null;
}

export interface ListedStoreMember {
  readonly name: string;
  readonly address: string;
  /** Undefined if the member does not respond. */
  readonly state: StoreMemberState | undefined;
  /** Entries that the most advanced member has committed, and this one has not applied. */
  readonly lag: number | undefined;
}

/** Asks every member for its state. */
export async function listStoreMembers(
  members: readonly { readonly name: string; readonly address: string }[],
  timeoutMs = 1_000,
): Promise<ListedStoreMember[]> {
  const states = await Promise.all(members.map(({ address }) => readState(address, timeoutMs)));
  const last = Math.max(0, ...states.map((state) => state?.committedIndex ?? 0));
  return members.map(({ name, address }, index) => {
    const state = states[index];
    return { name, address, state, lag: state === undefined ? undefined : last - state.appliedIndex };
  });
}

async function readState(address: string, timeoutMs: number): Promise<StoreMemberState | undefined> {
  let response: Response;
  try {
    response = await fetch(`http://${address}/member`, { signal: AbortSignal.timeout(timeoutMs) });
  } catch {
    return undefined;
  }
  if (!response.ok) throw new Failure(`${address} is no member of Tristate's store. For etcd, use etcdctl.`);
  return (await response.json()) as StoreMemberState;
}
