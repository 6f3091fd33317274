import { orderAction, refuse, type HandlerDefinition, type OrderPayload } from 'tristate-shop/participant';

/** Returns no row if the van is full. */
const takePlace = {
  name: 'take-place',
  text: 'UPDATE delivery.van SET free_places = free_places - 1 WHERE free_places > 0 RETURNING free_places',
};
const returnPlace = { name: 'return-place', text: 'UPDATE delivery.van SET free_places = free_places + 1' };
const insertParcel = { name: 'insert-parcel', text: 'INSERT INTO delivery.parcels VALUES ($1, $2)' };
const updateParcel = {
  name: 'update-parcel',
  text: 'UPDATE delivery.parcels SET status = $2 WHERE order_id = $1',
};
const deleteParcel = { name: 'delete-parcel', text: 'DELETE FROM delivery.parcels WHERE order_id = $1' };

/** Each step is one database transaction, and `gid` is the id of the order. */
export const bookDelivery: HandlerDefinition<OrderPayload> = {
  action: orderAction('delivery', 'bookDelivery'),
  schema: 'delivery',
  async apply(sql, _order, { gid }) {
    const taken = await sql.run(takePlace, []);
    if (taken.length === 0) return refuse('van-full');
    return sql.run(insertParcel, [gid, 'BOOKED']);
  },
  async compensate(sql, _order, { gid }) {
    await sql.run(returnPlace, []);
    return sql.run(deleteParcel, [gid]);
  },
  tcc: {
    async try(sql, _order, { gid }) {
      // A yes promises that `confirm` will succeed, so the place must be taken now.
      const taken = await sql.run(takePlace, []);
      if (taken.length === 0) return refuse('van-full');
      return sql.run(insertParcel, [gid, 'ANNOUNCED']);
    },
    async confirm(sql, _order, { gid }) {
      return sql.run(updateParcel, [gid, 'BOOKED']);
    },
    async cancel(sql, _order, { gid }) {
      await sql.run(returnPlace, []);
      return sql.run(deleteParcel, [gid]);
    },
  },
};
