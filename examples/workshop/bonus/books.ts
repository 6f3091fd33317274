import type { Books } from '../run-participant.js';

/** The engine keeps a row in `branches` for each order that the service has accepted, until that order is undone. */
export const bonusBooks: Books = {
  migrations: 'examples/workshop/bonus/migrations',
  invariants: [
    {
      name: 'every customer has one point for each cent spent',
      violations: `
        SELECT format('a card with %s points for %s cents', coalesce(points, 0), coalesce(spent, 0))
        FROM bonus.cards FULL JOIN (
          SELECT (payload ->> 'accountId')::uuid AS account_id, sum((payload ->> 'totalMinor')::bigint) AS spent
          FROM bonus.branches GROUP BY 1
        ) AS orders USING (account_id)
        WHERE coalesce(points, 0) <> coalesce(spent, 0)`,
    },
  ],
};
