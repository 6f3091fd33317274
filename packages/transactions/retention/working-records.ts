import type {
  CloseGidsReply,
  CloseGidsRequest,
  ListUnsettledReply,
  ListUnsettledRequest,
  ReadProgressReply,
  ReadProgressRequest,
  RetireReply,
  RetireRequest,
} from '#generated/tristate/retention/v1/retention.js';

/** The rows that a service needs only until a transaction has ended (see retention.proto). */
export interface WorkingRecords {
  readProgress(request: ReadProgressRequest): Promise<ReadProgressReply>;
  listUnsettled(request: ListUnsettledRequest): Promise<ListUnsettledReply>;
  retire(request: RetireRequest): Promise<RetireReply>;
  /** Only a service that begins transactions has it. */
  closeGids?(request: CloseGidsRequest): Promise<CloseGidsReply>;
}

/** Longer than that of other calls, since a large book takes longer to sum up. */
export const recordsDeadlineMs = 10_000;

/** Maximum number of gids in a request or a reply. As JSON, they fit into the body of a REST call. */
export const maxListedGids = 1_000;

/** The lowest gids that fit into a request or a reply, in order. */
export function firstGids(gids: readonly string[]): string[] {
  return [...new Set(gids)].sort().slice(0, maxListedGids);
}
