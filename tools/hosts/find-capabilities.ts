import { ControlClient } from '#client/control-client.js';
import { FrontDoorClient } from '#client/front-door-client.js';
import { listUsablePostgres } from '#launcher/data-folder.js';
import { isInstalled } from '#launcher/find-server.js';
import { findSystemUser } from '#launcher/system-user.js';
import type { ShopAccess } from './control-host.js';
import type { Capability } from './lab-host.js';

/** The capabilities that show over HTTP. */
export async function findShopCapabilities({ url, adminToken }: ShopAccess): Promise<Capability[]> {
  const shop = new FrontDoorClient(url);
  const control = new ControlClient(shop, adminToken);
  const [products, members, cluster, hasCache] = await Promise.all([
    shop.call({ method: 'GET', path: '/api/products?pageSize=1' }),
    control.members.list().catch(() => undefined),
    control.database.poll(),
    control.hasCache().catch(() => false),
  ]);
  return [
    ...(products.kind === 'answer' && products.status === 200 ? (['shop'] as const) : []),
    ...(members === undefined ? [] : (['control-plane'] as const)),
    ...(cluster !== undefined && cluster.members.length > 1 ? (['replicas'] as const) : []),
    ...(hasCache ? (['redis'] as const) : []),
  ];
}

/** The capabilities of this machine, whatever shop is used. */
export function findPrograms(): Capability[] {
  const [postgres] = listUsablePostgres(findSystemUser());
  return [
    ...(isInstalled('nginx') ? (['nginx'] as const) : []),
    ...(postgres !== undefined && postgres.major >= 18 ? (['postgres-18'] as const) : []),
  ];
}
