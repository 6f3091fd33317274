import {
  ClientConnection,
  describeValue,
  type ConnectionOptions,
  type TracedMessage,
} from './client-connection.js';
import { CallError, JavaException } from './errors.js';
import { HeldReferences } from './held-references.js';
import { parseMethod, type JavaMethod } from './java-method.js';
import type { JavaValue } from './java-values.js';
import { exceptionFromJava } from './known-classes.js';
import { defaultStreamLimits, type StreamLimits } from './object-reader.js';
import { toPlain } from './plain-value.js';
import { referenceOf, stubOf, wellKnownIds, type RemoteReference } from './remote-reference.js';
import { registryHash } from './registry.js';
import { toJava, type Argument } from './to-java.js';
import { callToBytes, type CallHead, type Endpoint } from './transport.js';

export interface RmiClientOptions {
  /** Time for a call, or for a connection. Default: 10 seconds. */
  readonly timeoutMs?: number;
  /** Requested duration of leases. Default: 10 minutes, as in Java. The server may choose a shorter one. */
  readonly leaseMs?: number;
  readonly limits?: StreamLimits;
  /** Receives each message, with its bytes. */
  readonly onMessage?: (message: TracedMessage) => void;
}

const lookup = parseMethod('Remote lookup(String name)');
const list = parseMethod('String[] list()');
const rebind = parseMethod('void rebind(String name, Remote object)');
const registryHead = { id: wellKnownIds.registry, hash: registryHash } as const;

/** Calls remote objects that run in Java or TypeScript. */
export class RmiClient {
  private readonly idle = new Map<string, ClientConnection[]>();
  private readonly references: HeldReferences;
  private readonly versions = new Map<string, bigint>();
  private readonly methods = new Map<string, JavaMethod>();
  private readonly connection: ConnectionOptions;

  constructor(options: RmiClientOptions = {}) {
    const { timeoutMs = 10_000, leaseMs = 600_000, limits = defaultStreamLimits, onMessage } = options;
    this.connection = { timeoutMs, limits, onMessage };
    this.references = new HeldReferences(leaseMs, (...call) => this.send(...call));
  }

  /** Identifies this client in the events of a server. */
  get id(): string {
    return this.references.client;
  }

  /** @param address for example `//127.0.0.1:8888/zm`, as in `java.rmi.Naming` */
  async lookup(address: string): Promise<RemoteObject> {
    const { endpoint, name } = parseAddress(address);
    const stub = await this.send(endpoint, { ...registryHead, operation: 2 }, lookup, [name]);
    return this.open(stub);
  }

  /** The names in a registry. @param address of any name in it */
  async list(address: string): Promise<string[]> {
    const { endpoint } = parseAddress(address);
    const names = toPlain(await this.send(endpoint, { ...registryHead, operation: 1 }, list, []));
    return Array.isArray(names) ? names.map(String) : [];
  }

  /** Gives an object of this process a name in the registry of another one. */
  async bind(address: string, object: RemoteReference): Promise<void> {
    const { endpoint, name } = parseAddress(address);
    await this.send(endpoint, { ...registryHead, operation: 3 }, rebind, [name, stubOf(object)]);
  }

  /**
   * Leases the object behind a stub. Release it after the last call.
   * @param host replaces the host in the stub, which another client may have chosen
   */
  async open(stub: JavaValue | undefined, host?: string): Promise<RemoteObject> {
    const named = referenceOf(stub);
    if (named === undefined) throw new TypeError('The value is no remote object.');
    const reference = host === undefined ? named : { ...named, host };
    await this.references.hold(reference);
    return {
      reference,
      call: (declaration, ...values) => this.call(reference, this.methodOf(declaration), values),
      release: () => this.references.release(reference),
    };
  }

  /** Ends all connections. The server releases the references that are still held when their lease ends. */
  close(): void {
    this.references.close();
    for (const connections of this.idle.values()) for (const connection of connections) connection.close();
    this.idle.clear();
  }

  private async call(
    reference: RemoteReference,
    method: JavaMethod,
    values: readonly Argument[],
  ): Promise<JavaValue> {
    if (values.length !== method.parameters.length)
      throw new TypeError(
        `Wrong number of arguments for ${method.name}: ${method.parameters.length} expected, ${values.length} given.`,
      );
    const head: CallHead = { id: reference.id, operation: -1, hash: method.hash };
    for (;;) {
      const converted = method.parameters.map((type, index) => toJava(values[index], type, this.versions));
      try {
        return await this.send(reference, head, method, converted);
      } catch (error) {
        // The server has rejected the arguments before the method began.
        if (!this.learnVersion(error)) throw error;
      }
    }
  }

  private methodOf(declaration: string): JavaMethod {
    const method = this.methods.get(declaration) ?? parseMethod(declaration);
    this.methods.set(declaration, method);
    return method;
  }

  /** Java computes the version of a class without `serialVersionUID`, and names it when it rejects another. */
  private learnVersion(error: unknown): boolean {
    if (!(error instanceof JavaException)) return false;
    const [, name, version] =
      /InvalidClassException: ([\w$.]+): local class incompatible: .* local class serialVersionUID = (-?\d+)/.exec(
        error.message,
      ) ?? [];
    if (name === undefined || version === undefined || this.versions.has(name)) return false;
    this.versions.set(name, BigInt(version));
    return true;
  }

  private async send(
    endpoint: Endpoint,
    head: CallHead,
    method: JavaMethod,
    values: readonly JavaValue[],
  ): Promise<JavaValue> {
    const bytes = callToBytes(head, method, values);
    const connection = await this.connect(endpoint);
    const text = this.connection.onMessage === undefined ? '' : describeCall(method, values);
    const { isException, value, uid } = await connection.exchange(text, bytes, method.result);
    if (isException) {
      // After arguments that it cannot read, a Java server is silent on the connection.
      connection.close();
      throw exceptionFromJava(value);
    }
    if (referenceOf(value) !== undefined) connection.acknowledge(uid);
    this.keep(endpoint, connection);
    return value;
  }

  private async connect(endpoint: Endpoint): Promise<ClientConnection> {
    const idle = this.idle.get(keyOf(endpoint)) ?? [];
    for (let connection = idle.pop(); connection !== undefined; connection = idle.pop())
      if (await connection.isOpen()) return connection;
    return ClientConnection.open(endpoint, this.connection);
  }

  private keep(endpoint: Endpoint, connection: ClientConnection): void {
    const key = keyOf(endpoint);
    this.idle.set(key, [...(this.idle.get(key) ?? []), connection]);
  }
}

/** A leased reference. */
export interface RemoteObject {
  readonly reference: RemoteReference;
  /** @param declaration the method as its interface declares it: `String sayHello(User user)` */
  call(declaration: string, ...values: Argument[]): Promise<JavaValue>;
  release(): Promise<void>;
}

function describeCall({ name }: JavaMethod, values: readonly JavaValue[]): string {
  return `call ${name}(${values.map(describeValue).join(', ')})`;
}

function keyOf({ host, port }: Endpoint): string {
  return `${host}:${port}`;
}

function parseAddress(address: string): { endpoint: Endpoint; name: string } {
  const [, host, port = '1099', name] =
    /^(?:rmi:)?\/\/(\[[^\]]+\]|[^:/]+)?(?::(\d{1,5}))?\/(.*)$/.exec(address) ?? [];
  if (name === undefined)
    throw new CallError('failure', `"${address}" is no address. Example: //127.0.0.1:8888/zm`);
  return { endpoint: { host: (host ?? '127.0.0.1').replace(/^\[|\]$/g, ''), port: Number(port) }, name };
}
