/**
 * alive: sends heartbeats. suspect: is silent, or its stream broke; it is probed, and still gets requests.
 * dead: evicted. leaving: has announced its end.
 */
export const memberStates = ['alive', 'suspect', 'dead', 'leaving'] as const;
export type MemberState = (typeof memberStates)[number];

/** Member in the view that other processes receive. */
export interface MemberView {
  readonly name: string;
  readonly service: string;
  readonly httpAddress: string;
  readonly grpcAddress: string;
  readonly rpcAddress: string;
  readonly state: MemberState;
  readonly draining: boolean;
  /** Share of the weight during the slow start; 1 afterwards. */
  readonly slowStartShare: number;
  /** The member reports an overload. */
  readonly overloaded: boolean;
  /** Set only for a canary: the percentage of requests for its service's canaries, as its heartbeats report it. */
  readonly canaryPercent?: number | undefined;
}
