import { Injectable } from '@nestjs/common';
import type { Invariant, Statement } from 'tristate-shop/participant';
import { ConsistentReader } from 'tristate-shop/service';
import type { Shipment } from '../domain/shipment.js';

const ofOrder: Statement<Shipment> = {
  name: 'shipment-of-order',
  text: `
    SELECT order_id AS "orderId", account_id AS "accountId", size, address, status
    FROM shipping.shipments WHERE order_id = $1`,
};

@Injectable()
export class Shipments {
  /** @param reader chooses the primary or a replica, by the consistency that the request asks for */
  constructor(private readonly reader: ConsistentReader) {}

  async ofOrder(orderId: string): Promise<Shipment | undefined> {
    const [shipment] = await this.reader.own.run(ofOrder, [orderId]);
    return shipment;
  }
}

/** The engine keeps a row in `branches` for each branch whose work is reserved or done. */
export const oneShipmentForEachBranch: Invariant = {
  name: 'every branch has one shipment, and every shipment a branch',
  violations: `
    SELECT coalesce(gid, order_id) FROM shipping.branches FULL JOIN shipping.shipments ON order_id = gid
    WHERE gid IS NULL OR order_id IS NULL OR is_tried <> (status = 'RESERVED')`,
};
