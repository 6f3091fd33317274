import {
  orderAction,
  type HandlerDefinition,
  type OrderPayload,
  type Statement,
} from 'tristate-shop/participant';

const addPoints: Statement<{ points: number }> = {
  name: 'add-points',
  text: `
    INSERT INTO bonus.cards VALUES ($1, $2)
    ON CONFLICT (account_id) DO UPDATE SET points = cards.points + $2 RETURNING points`,
};
const insertAward = { name: 'insert-award', text: 'INSERT INTO bonus.awards VALUES ($1, $2, $3)' };
const deleteAward = { name: 'delete-award', text: 'DELETE FROM bonus.awards WHERE order_id = $1' };

/** Each cent of an order earns one point. Each step is one database transaction, and `gid` is the id of the order. */
export const awardPoints: HandlerDefinition<OrderPayload> = {
  action: orderAction('bonus', 'awardPoints'),
  schema: 'bonus',
  async apply(sql, { accountId, totalMinor }, { gid }) {
    const [card] = await sql.run(addPoints, [accountId, totalMinor]);
    const pointsAfter = card?.points ?? 0;
    await sql.run(insertAward, [gid, pointsAfter - totalMinor, pointsAfter]);
  },
  async compensate(sql, { accountId, totalMinor }, { gid }) {
    await sql.run(deleteAward, [gid]);
    // Other orders may have changed the card since `apply`, so take back only the points of this order.
    await sql.run(addPoints, [accountId, -totalMinor]);
  },
};
