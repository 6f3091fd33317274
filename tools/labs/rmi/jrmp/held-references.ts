import { randomBytes } from 'node:crypto';
import { parseMethod, type JavaMethod } from './java-method.js';
import { JavaObject, type JavaValue } from './java-values.js';
import { clientIdOf, clientToJava, leaseToJava, objectIdsToJava } from './known-classes.js';
import { garbageCollectionHash } from './garbage-collection.js';
import { wellKnownIds, type ObjectId, type RemoteReference } from './remote-reference.js';
import { uidBytes, type CallHead, type Endpoint } from './transport.js';

type Send = (
  endpoint: Endpoint,
  head: CallHead,
  method: JavaMethod,
  values: readonly JavaValue[],
) => Promise<JavaValue>;

interface Holding {
  readonly endpoint: Endpoint;
  readonly counts: Map<ObjectId, number>;
  timer: NodeJS.Timeout | undefined;
}

const clean = parseMethod('void clean(java.rmi.server.ObjID[], long, java.rmi.dgc.VMID, boolean)');
const dirty = parseMethod('java.rmi.dgc.Lease dirty(java.rmi.server.ObjID[], long, java.rmi.dgc.Lease)');
const cleanHead: CallHead = { id: wellKnownIds.garbageCollection, operation: 0, hash: garbageCollectionHash };
const dirtyHead: CallHead = { ...cleanHead, operation: 1 };

/** The references of this process to remote objects. Their leases are renewed until the last holder releases them. */
export class HeldReferences {
  readonly client = clientIdOf(randomBytes(8 + uidBytes));
  private readonly byEndpoint = new Map<string, Holding>();
  private sequence = 0n;

  constructor(
    private readonly leaseMs: number,
    private readonly send: Send,
  ) {}

  async hold({ host, port, id }: RemoteReference): Promise<void> {
    const key = `${host}:${port}`;
    const holding = this.byEndpoint.get(key) ?? {
      endpoint: { host, port },
      counts: new Map<ObjectId, number>(),
      timer: undefined,
    };
    this.byEndpoint.set(key, holding);
    const count = holding.counts.get(id) ?? 0;
    holding.counts.set(id, count + 1);
    if (count === 0) await this.renew(holding, [id]);
  }

  async release({ host, port, id }: RemoteReference): Promise<void> {
    const key = `${host}:${port}`;
    const holding = this.byEndpoint.get(key);
    const count = holding?.counts.get(id) ?? 0;
    if (holding === undefined || count === 0) return;
    if (count > 1) return void holding.counts.set(id, count - 1);
    holding.counts.delete(id);
    if (holding.counts.size === 0) {
      clearTimeout(holding.timer);
      this.byEndpoint.delete(key);
    }
    const values = [objectIdsToJava([id]), ++this.sequence, clientToJava(this.client), false];
    await this.send(holding.endpoint, cleanHead, clean, values);
  }

  close(): void {
    for (const { timer } of this.byEndpoint.values()) clearTimeout(timer);
    this.byEndpoint.clear();
  }

  /** @param ids new references; an empty list renews all others */
  private async renew(holding: Holding, ids: readonly ObjectId[]): Promise<void> {
    const values = [objectIdsToJava(ids), ++this.sequence, leaseToJava(this.client, this.leaseMs)];
    const lease = await this.send(holding.endpoint, dirtyHead, dirty, values);
    const durationMs = lease instanceof JavaObject ? Number(lease.field('value')) : this.leaseMs;
    clearTimeout(holding.timer);
    if (holding.counts.size === 0) return;
    // A server that has ended needs no renewal, and the next call reports it.
    holding.timer = setTimeout(() => void this.renew(holding, []).catch(() => {}), durationMs / 2);
    holding.timer.unref();
  }
}
