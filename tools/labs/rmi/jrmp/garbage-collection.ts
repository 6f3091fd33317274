import { randomBytes } from 'node:crypto';
import { JavaException } from './errors.js';
import { exportOperations, type ExportedObject } from './exported-object.js';
import { JavaObject, type JavaValue } from './java-values.js';
import { clientFromJava, clientIdOf, leaseToJava, objectIdsFromJava } from './known-classes.js';
import type { Leases } from './leases.js';
import type { RmiEvent } from './rmi-events.js';
import { uidBytes } from './transport.js';
import type { ObjectId } from './remote-reference.js';

export const garbageCollectionHash = -669196253586618813n;

interface CollectionOptions {
  readonly leases: Leases;
  /** The label of an exported object. References to others are ignored. */
  readonly labelOf: (id: ObjectId) => string | undefined;
  readonly onEvent: (event: RmiEvent) => void;
}

/** Java's distributed garbage collection: clients lease their references (`dirty`), and release them (`clean`). */
export function newGarbageCollection({ leases, labelOf, onEvent }: CollectionOptions): ExportedObject {
  const exported = (ids: JavaValue | undefined): [ObjectId, string][] =>
    objectIdsFromJava(ids).flatMap((id) => {
      const label = labelOf(id);
      return label === undefined ? [] : [[id, label]];
    });
  return exportOperations('garbage collection', garbageCollectionHash, {
    'void clean(java.rmi.server.ObjID[] ids, long sequence, java.rmi.dgc.VMID client, boolean strong)': ([
      ids,
      sequence,
      vmid,
    ]) => {
      const client = clientFromJava(vmid);
      const released = exported(ids);
      if (client === undefined) return null;
      leases.release(
        client,
        released.map(([id]) => id),
        BigInt(sequence as bigint),
      );
      onEvent({ code: 'released', client, objects: released.map(([, label]) => label) });
      return null;
    },
    'java.rmi.dgc.Lease dirty(java.rmi.server.ObjID[] ids, long sequence, java.rmi.dgc.Lease lease)': ([
      ids,
      sequence,
      lease,
    ]) => {
      const request = lease instanceof JavaObject ? lease : undefined;
      const client = clientFromJava(request?.field('vmid')) ?? clientIdOf(randomBytes(8 + uidBytes));
      const leased = exported(ids);
      const leaseMs = leases.renew(
        client,
        leased.map(([id]) => id),
        BigInt(sequence as bigint),
        Number(request?.field('value') ?? 0),
      );
      if (leaseMs === undefined)
        throw new JavaException('java.rmi.RemoteException', 'Too many clients hold references.');
      if (leased.length === 0) onEvent({ code: 'renewed', client, leaseMs });
      else onEvent({ code: 'leased', client, objects: leased.map(([, label]) => label), leaseMs });
      return leaseToJava(client, leaseMs);
    },
  });
}
