import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { exportMethods, type ExportedObject, type RemoteMethods } from './exported-object.js';
import { newGarbageCollection } from './garbage-collection.js';
import { Leases, type HeldLease } from './leases.js';
import { defaultStreamLimits, type StreamLimits } from './object-reader.js';
import { Registry } from './registry.js';
import {
  objectIdBytes,
  objectIdOf,
  wellKnownIds,
  type ObjectId,
  type RemoteReference,
} from './remote-reference.js';
import { RmiClient } from './rmi-client.js';
import type { RmiEvent } from './rmi-events.js';
import { ServerConnection } from './server-connection.js';

export interface RmiServerOptions {
  /** Default: a free port. */
  readonly port?: number;
  /** Address to listen at. Default: 127.0.0.1, so that only this machine can call. */
  readonly host?: string;
  /** Host name in the stubs, by which clients find the objects. Default: the address of the registry. */
  readonly publicHost?: string;
  /** Duration after which the references of a silent client are released. Default: 10 minutes, as in Java. */
  readonly maxLeaseMs?: number;
  /** Whether other processes may bind names in the registry. Default: false. */
  readonly allowBind?: boolean;
  readonly limits?: StreamLimits;
  readonly onEvent?: (event: RmiEvent) => void;
}

const maxConnections = 1_000;
const maxClients = 10_000;
const maxNames = 1_000;
const maxIdleMs = 60_000;
const maxTransferMs = 15_000;
const maxReceivedBytes = 8 << 20;

/** A registry and remote objects on one port, for clients written in Java or TypeScript. */
export class RmiServer {
  private readonly objects = new Map<ObjectId, ExportedObject>();
  private readonly sockets = new Set<Socket>();
  private readonly server: Server;
  private readonly registry: Registry;
  private readonly leases: Leases;
  private readonly process = randomBytes(objectIdBytes - 8);
  private readonly memory = { usedBytes: 0, maxBytes: maxReceivedBytes };
  /** Holds the objects that other processes have bound. */
  private readonly client = new RmiClient();
  private lastObject = 0n;

  private constructor(private readonly options: RmiServerOptions) {
    const { maxLeaseMs = 600_000, allowBind = false, onEvent = () => {} } = options;
    const labelOf = (id: ObjectId): string | undefined => this.objects.get(id)?.label;
    this.leases = new Leases(maxLeaseMs, maxClients, (client, released) =>
      onEvent({ code: 'expired', client, objects: released.flatMap((id) => labelOf(id) ?? []) }),
    );
    this.registry = new Registry({
      allowBind,
      maxNames,
      hold: (stub, host) => this.client.open(stub, host),
      onLookup: (name, isBound, caller) => onEvent({ code: 'lookup', caller, name, isBound }),
    });
    this.objects.set(wellKnownIds.registry, this.registry.exported);
    this.objects.set(
      wellKnownIds.garbageCollection,
      newGarbageCollection({ leases: this.leases, labelOf, onEvent }),
    );
    this.server = createServer((socket) => this.accept(socket));
    this.server.maxConnections = maxConnections;
  }

  static async listen(options: RmiServerOptions = {}): Promise<RmiServer> {
    const server = new RmiServer(options);
    server.server.listen(options.port ?? 0, options.host ?? '127.0.0.1');
    await once(server.server, 'listening');
    return server;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /**
   * Makes an object callable.
   * @param interfaces names of its Java interfaces, which the client needs
   */
  export(label: string, interfaces: readonly string[], methods: RemoteMethods): RemoteReference {
    const bytes = Buffer.concat([Buffer.alloc(8), this.process]);
    bytes.writeBigInt64BE(++this.lastObject + 2n);
    const id = objectIdOf(bytes);
    this.objects.set(id, exportMethods(label, methods));
    return {
      host: this.options.publicHost ?? this.options.host ?? '127.0.0.1',
      port: this.port,
      id,
      interfaces,
    };
  }

  bind(name: string, reference: RemoteReference): void {
    this.registry.bind(name, reference);
  }

  /** The number of client processes that refer to an object. */
  countHolders({ id }: RemoteReference): number {
    return this.leases.countHolders(id);
  }

  /** The clients that hold references, with the time until their leases end. */
  listLeases(): HeldLease[] {
    return this.leases.list();
  }

  async close(): Promise<void> {
    this.leases.close();
    this.client.close();
    const closed = new Promise((resolve) => this.server.close(resolve));
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  private accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    const { limits = defaultStreamLimits, onEvent = () => {} } = this.options;
    const find = (id: ObjectId): ExportedObject | undefined => this.objects.get(id);
    void new ServerConnection(socket, {
      ...{ limits, maxIdleMs, maxTransferMs, find, onEvent },
      memory: this.memory,
    }).run();
  }
}
