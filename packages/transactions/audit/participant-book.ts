import { Book, type ReadPageRequest } from '#generated/tristate/audit/v1/audit.js';
import { nameLiteral, statementName, type BookQuery } from './audit.js';

interface ParticipantBooks {
  readonly schema: string;
  /** The book that is compared with the orders. */
  readonly ofOrders: BookQuery;
  /** A query with the columns gid and branch, for all branches that are done and not taken back. */
  readonly completed: string;
}

/** A condition of SQL: an added service has begun the transaction whose gid is in this column. */
export function isOfAddedService(schema: string, column: string): string {
  return `EXISTS (SELECT FROM ${schema}.branch_initiators AS begun WHERE begun.gid = ${column})`;
}

/** The book that a request selects. Each branch is compared with the records of the service that has begun it. */
export function participantBook(
  { schema, ofOrders, completed }: ParticipantBooks,
  { initiator }: ReadPageRequest,
): BookQuery {
  if (initiator === undefined)
    return {
      ...ofOrders,
      text: `SELECT * FROM (${ofOrders.text}) AS entry WHERE NOT ${isOfAddedService(schema, 'entry.gid')}`,
    };
  const isOwn = `service = ${nameLiteral(initiator)}`;
  return {
    book: Book.BRANCHES,
    name: statementName(`${schema}-initiated`, isOwn),
    gids: `SELECT gid FROM ${schema}.branch_initiators`,
    // The subquery looks up each gid. A join would read the branches of all orders in the range.
    text: `
      SELECT gid, content, 0::bigint AS amount_minor FROM ${schema}.branch_initiators AS begun, LATERAL (
        SELECT string_agg(branch::text, ',' ORDER BY branch) AS content
        FROM (${completed}) AS completed WHERE completed.gid = begun.gid
      ) AS branches WHERE ${isOwn} AND content IS NOT NULL`,
  };
}

/** The completed branches of the handlers from `defineHandler`. */
export function completedBranches(schema: string): string {
  return `SELECT gid, branch FROM ${schema}.branches WHERE NOT is_tried`;
}
