import { z } from 'zod';
import {
  orderAction,
  refuse,
  type HandlerDefinition,
  type OrderPayload,
  type Step,
} from 'tristate-shop/participant';
import { parcelFor, type Shipment } from '../domain/shipment.js';

const delivery = z.strictObject({ address: z.string().trim().min(1).max(200) });
type Order = OrderPayload<z.infer<typeof delivery>>;

const insert = {
  name: 'shipment-insert',
  text: 'INSERT INTO shipping.shipments VALUES ($1, $2, $3, $4, $5)',
};
const book = {
  name: 'shipment-book',
  text: `UPDATE shipping.shipments SET status = 'BOOKED' WHERE order_id = $1`,
};
const remove = { name: 'shipment-remove', text: 'DELETE FROM shipping.shipments WHERE order_id = $1' };

/** The gid of the transaction is the id of the order. */
function insertAs(status: Shipment['status']): Step<Order> {
  return async (sql, { accountId, items, data }, { gid }) => {
    const size = parcelFor(items);
    if (size === undefined) return refuse('parcel-too-large');
    return sql.run(insert, [gid, accountId, size, status, data?.address ?? null]);
  };
}

const removeShipment: Step<Order> = (sql, _order, { gid }) => sql.run(remove, [gid]);

export const bookShipment: HandlerDefinition<Order> = {
  action: orderAction('shipping', 'bookShipment', delivery),
  schema: 'shipping',
  apply: insertAs('BOOKED'),
  compensate: removeShipment,
  tcc: {
    try: insertAs('RESERVED'),
    confirm: (sql, _order, { gid }) => sql.run(book, [gid]),
    cancel: removeShipment,
  },
};
