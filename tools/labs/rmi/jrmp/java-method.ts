import { createHash } from 'node:crypto';
import { ByteWriter } from './byte-writer.js';

/** A method of a remote interface. Types are in the notation of class files. */
export interface JavaMethod {
  readonly name: string;
  readonly parameters: readonly string[];
  readonly result: string;
  /** Identifies the method in a call. */
  readonly hash: bigint;
}

const primitiveLetters: Readonly<Record<string, string>> = {
  boolean: 'Z',
  byte: 'B',
  char: 'C',
  double: 'D',
  float: 'F',
  int: 'I',
  long: 'J',
  short: 'S',
  void: 'V',
};

/** Packages of classes that Java programs name without their package. Other such classes are in the default package. */
const packages: Readonly<Record<string, readonly string[]>> = {
  java_lang: [
    ...['Boolean', 'Byte', 'CharSequence', 'Character', 'Class', 'Comparable', 'Double', 'Enum', 'Exception'],
    ...[
      'Float',
      'Integer',
      'Iterable',
      'Long',
      'Number',
      'Object',
      'Runnable',
      'Short',
      'String',
      'Throwable',
    ],
  ],
  java_util: ['ArrayList', 'Collection', 'Date', 'HashMap', 'HashSet', 'List', 'Map', 'Set', 'UUID'],
  java_math: ['BigDecimal', 'BigInteger'],
  java_rmi: ['Remote'],
};

const packageOfClass = new Map(
  Object.entries(packages).flatMap(([name, classes]) =>
    classes.map((each) => [each, `${name.replace('_', '.')}.`] as const),
  ),
);

/**
 * Reads a method as its interface declares it: `String sayHello(User user) throws RemoteException`. The names of
 * parameters may be left out.
 */
export function parseMethod(declaration: string): JavaMethod {
  const text = withoutGenerics(declaration).replace(/\b(?:public|abstract|final)\s+/g, '');
  const match = /^\s*([\w$.[\]\s]+?)\s+([\w$]+)\s*\(([^()]*)\)\s*(?:throws\s[\w$.,\s]+)?;?\s*$/.exec(text);
  if (match === null)
    throw new SyntaxError(`"${declaration}" declares no method. Example: String sayHello(User user)`);
  const [, result = '', name = '', list = ''] = match;
  const parameters = list.trim() === '' ? [] : list.split(',').map(typeOfParameter);
  return newMethod(name, parameters, typeFromSource(result));
}

/** The hash is the beginning of a SHA-1 of name and types (RMI specification, 8.3). */
function newMethod(name: string, parameters: readonly string[], result: string): JavaMethod {
  const signature = `${name}(${parameters.join('')})${result}`;
  const digest = createHash('sha1').update(new ByteWriter().shortText(signature).finish()).digest();
  return { name, parameters, result, hash: digest.readBigInt64LE() };
}

function withoutGenerics(text: string): string {
  const shorter = text.replace(/<[^<>]*>/g, '');
  return shorter === text ? text : withoutGenerics(shorter);
}

/** `User`, `User user`, `int[] values`, `int values[]` or `String... names` */
function typeOfParameter(text: string): string {
  const [, type = '', name = ''] =
    /^\s*([\w$.]+(?:\s*\[\s*\])*(?:\s*\.\.\.)?)\s*([\w$]*(?:\s*\[\s*\])*)\s*$/.exec(text) ?? [];
  if (type === '') throw new SyntaxError(`"${text.trim()}" is no parameter. Example: User user`);
  return typeFromSource(type + name.replace(/[^[\]]/g, ''));
}

/** `int[]` → `[I`, `User` → `LUser;`, `String` → `Ljava/lang/String;` */
function typeFromSource(source: string): string {
  const text = source.replace(/\s/g, '').replace(/\.\.\.$/, '[]');
  if (text.endsWith('[]')) return `[${typeFromSource(text.slice(0, -2))}`;
  if (Object.hasOwn(primitiveLetters, text)) return primitiveLetters[text] ?? '';
  return `L${nameOfClass(text).replaceAll('.', '/')};`;
}

export function nameOfClass(name: string): string {
  return `${packageOfClass.get(name) ?? ''}${name}`;
}

/** `Ljava/lang/String;` → `java.lang.String` */
export function classOfType(type: string): string {
  return type.slice(1, -1).replaceAll('/', '.');
}
