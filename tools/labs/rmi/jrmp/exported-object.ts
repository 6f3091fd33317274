import { parseMethod, type JavaMethod } from './java-method.js';
import type { JavaValue } from './java-values.js';
import type { Argument } from './to-java.js';
import type { CallHead } from './transport.js';

export interface CallContext {
  /** Address of the calling process. */
  readonly callerHost: string;
  /** Address by which it has reached this server. */
  readonly ownHost: string;
}

export type MethodBody = (values: readonly JavaValue[], call: CallContext) => Argument | Promise<Argument>;

/** Methods by their declaration in Java: `{ 'String sayHello(User user)': ([user]) => 'success' }` */
export type RemoteMethods = Readonly<Record<string, MethodBody>>;

export interface RemoteMethod {
  readonly method: JavaMethod;
  readonly run: MethodBody;
}

export interface ExportedObject {
  /** Names the object in events. */
  readonly label: string;
  readonly find: (head: CallHead) => RemoteMethod | undefined;
  /** Part of RMI itself, so that its calls are no events. */
  readonly isInternal?: true;
}

export function exportMethods(label: string, methods: RemoteMethods): ExportedObject {
  const byHash = new Map(listMethods(methods).map((each) => [each.method.hash, each]));
  return { label, find: ({ hash }) => byHash.get(hash) };
}

/** The registry and the garbage collection number their methods, under one hash for the interface. */
export function exportOperations(
  label: string,
  interfaceHash: bigint,
  methods: RemoteMethods,
): ExportedObject {
  const operations = listMethods(methods);
  const find = ({ operation, hash }: CallHead): RemoteMethod | undefined =>
    hash === interfaceHash ? operations[operation] : undefined;
  return { label, find, isInternal: true };
}

function listMethods(methods: RemoteMethods): RemoteMethod[] {
  return Object.entries(methods).map(([declaration, run]) => ({ method: parseMethod(declaration), run }));
}
