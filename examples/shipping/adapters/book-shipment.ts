import { orderAction, type OrderPayload } from '#contract/order/order-action.js';
import { refuse, type HandlerDefinition, type Step } from '#transactions/participant/define-handler.js';
import { parcelFor, type Shipment } from '../domain/shipment.js';

const insert = { name: 'shipment-insert', text: 'INSERT INTO shipping.shipments VALUES ($1, $2, $3, $4)' };
const book = {
  name: 'shipment-book',
  text: `UPDATE shipping.shipments SET status = 'BOOKED' WHERE order_id = $1`,
};
const remove = { name: 'shipment-remove', text: 'DELETE FROM shipping.shipments WHERE order_id = $1' };

/** The gid of the transaction is the id of the order. */
function insertAs(status: Shipment['status']): Step<OrderPayload> {
  return async (sql, { accountId, items }, { gid }) => {
    const size = parcelFor(items);
    if (size === undefined) return refuse('parcel-too-large');
    return sql.run(insert, [gid, accountId, size, status]);
  };
}

const removeShipment: Step<OrderPayload> = (sql, _order, { gid }) => sql.run(remove, [gid]);

export const bookShipment: HandlerDefinition<OrderPayload> = {
  action: orderAction('shipping', 'bookShipment'),
  schema: 'shipping',
  apply: insertAs('BOOKED'),
  compensate: removeShipment,
  tcc: {
    try: insertAs('RESERVED'),
    confirm: (sql, _order, { gid }) => sql.run(book, [gid]),
    cancel: removeShipment,
  },
};
