import { JavaException } from './errors.js';
import { exportOperations, type CallContext, type ExportedObject } from './exported-object.js';
import { describeClass, JavaArray, type JavaValue } from './java-values.js';
import { referenceOf, stubOf, type RemoteReference } from './remote-reference.js';

export const registryHash = 4905912898345647071n;

const allAddresses = new Set(['0.0.0.0', '::']);

const strings = describeClass('[Ljava.lang.String;', -5921575005990323385n);

interface HeldObject {
  readonly reference: RemoteReference;
  release(): Promise<void>;
}

interface RegistryOptions {
  /** Whether other processes may bind names. */
  readonly allowBind: boolean;
  readonly maxNames: number;
  /** Leases an object of another process. */
  readonly hold: (stub: JavaValue | undefined, host: string) => Promise<HeldObject>;
  readonly onLookup: (name: string, isBound: boolean, callerHost: string) => void;
}

/** The names of a server, for `java.rmi.Naming` and `LocateRegistry`. */
export class Registry {
  private readonly references = new Map<string, RemoteReference>();
  private readonly held = new Map<string, HeldObject>();

  /** In the order of Java's numbers. */
  readonly exported: ExportedObject = exportOperations('registry', registryHash, {
    'void bind(String name, Remote object)': ([name, object], call) =>
      this.bindFromJava(name, object, call, false),
    'String[] list()': () => new JavaArray(strings, [...this.references.keys()]),
    'Remote lookup(String name)': ([name], call) => this.lookup(name, call),
    'void rebind(String name, Remote object)': ([name, object], call) =>
      this.bindFromJava(name, object, call, true),
    'void unbind(String name)': ([name]) => this.unbindFromJava(name),
  });

  constructor(private readonly options: RegistryOptions) {}

  bind(name: string, reference: RemoteReference): void {
    this.references.set(name, reference);
  }

  private lookup(name: JavaValue | undefined, { callerHost, ownHost }: CallContext): JavaValue {
    if (typeof name !== 'string') throw nameMissing();
    const reference = this.references.get(name);
    this.options.onLookup(name, reference !== undefined, callerHost);
    if (reference === undefined) throw new JavaException('java.rmi.NotBoundException', name);
    // A server that listens at all addresses has no address of its own.
    return stubOf(allAddresses.has(reference.host) ? { ...reference, host: ownHost } : reference);
  }

  private async bindFromJava(
    name: JavaValue | undefined,
    object: JavaValue | undefined,
    { callerHost }: CallContext,
    mayReplace: boolean,
  ): Promise<null> {
    this.requireBind();
    if (typeof name !== 'string' || referenceOf(object) === undefined)
      throw new JavaException('java.lang.IllegalArgumentException', 'Bind a name to a remote object.');
    // Java ends a program whose objects have no references.
    const held = await this.options.hold(object, callerHost);
    try {
      this.requireFreeName(name, mayReplace);
    } catch (error) {
      await held.release();
      throw error;
    }
    this.release(name);
    // Only the address is kept: other clients never receive an object that another client has made.
    this.references.set(name, held.reference);
    this.held.set(name, held);
    return null;
  }

  private unbindFromJava(name: JavaValue | undefined): null {
    this.requireBind();
    if (typeof name !== 'string') throw nameMissing();
    if (!this.references.delete(name)) throw new JavaException('java.rmi.NotBoundException', name);
    this.release(name);
    return null;
  }

  private requireFreeName(name: string, mayReplace: boolean): void {
    const isKnown = this.references.has(name);
    if (isKnown && !mayReplace) throw new JavaException('java.rmi.AlreadyBoundException', name);
    if (!isKnown && this.references.size >= this.options.maxNames)
      throw new JavaException('java.rmi.AccessException', `The registry has ${this.options.maxNames} names.`);
  }

  /** The program of the object may have ended. */
  private release(name: string): void {
    void this.held
      .get(name)
      ?.release()
      .catch(() => {});
    this.held.delete(name);
  }

  private requireBind(): void {
    if (!this.options.allowBind)
      throw new JavaException(
        'java.rmi.AccessException',
        'This registry accepts no names from other processes.',
      );
  }
}

function nameMissing(): JavaException {
  return new JavaException('java.lang.IllegalArgumentException', 'The registry needs a name.');
}
