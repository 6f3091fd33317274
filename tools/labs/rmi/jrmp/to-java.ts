import { classOfType } from './java-method.js';
import {
  describeClass,
  JavaArray,
  JavaClass,
  JavaEnum,
  JavaObject,
  newJavaObject,
  type JavaValue,
} from './java-values.js';
import { boxOf, newArrayList } from './known-classes.js';
import { isPrimitive } from './primitive-values.js';

/** A value of JavaScript that can be an argument or a result. A plain object is an instance of the declared class. */
export type Argument = JavaValue | undefined | readonly Argument[] | { readonly [field: string]: Argument };

/** The `serialVersionUID` of classes, where it is known. */
export type ClassVersions = ReadonlyMap<string, bigint>;

/** Converts an argument to the declared type. */
export function toJava(value: Argument, type: string, versions: ClassVersions = new Map()): JavaValue {
  if (type === 'V') return null;
  if (isPrimitive(type)) return toPrimitive(value, type);
  if (value === null || value === undefined) return null;
  if (isJavaObject(value)) return value;
  if (Array.isArray(value)) return toList(value as readonly Argument[], type, versions);
  if (typeof value === 'string') return value;
  if (typeof value !== 'object') return toBox(value, type);
  return toInstance(value as { readonly [field: string]: Argument }, classOfType(type), versions);
}

function isJavaObject(value: Argument): value is JavaObject | JavaArray | JavaEnum | JavaClass {
  return [JavaObject, JavaArray, JavaEnum, JavaClass].some((each) => value instanceof each);
}

const integers: Readonly<Record<string, number>> = { B: 8, S: 16, I: 32, J: 64 };

function toPrimitive(value: Argument, type: string): JavaValue {
  const bits = integers[type];
  if (type === 'Z' && typeof value === 'boolean') return value;
  if (type === 'C' && typeof value === 'string' && value.length === 1) return value;
  if (bits === undefined && (type === 'D' || type === 'F') && typeof value === 'number') return value;
  if (bits !== undefined && (typeof value === 'bigint' || Number.isSafeInteger(value))) {
    const integer = BigInt(value as bigint | number);
    if (BigInt.asIntN(bits, integer) === integer) return bits === 64 ? integer : Number(integer);
  }
  throw new TypeError(`${describe(value)} does not fit the type ${primitiveNames[type]}.`);
}

const primitiveNames: Readonly<Record<string, string>> = {
  ...{ B: 'byte', C: 'char', D: 'double', F: 'float' },
  ...{ I: 'int', J: 'long', S: 'short', Z: 'boolean' },
};

function toBox(value: boolean | number | bigint, type: string): JavaValue {
  if (typeof value === 'boolean') return boxOf(value, 'boolean');
  if (typeof value === 'bigint' || type === 'Ljava/lang/Long;') return boxOf(BigInt(value), 'long');
  const isInteger = type !== 'Ljava/lang/Double;' && (value | 0) === value;
  return boxOf(value, isInteger ? 'int' : 'double');
}

function toList(values: readonly Argument[], type: string, versions: ClassVersions): JavaValue {
  if (!type.startsWith('['))
    return newArrayList(values.map((value) => toJava(value, 'Ljava/lang/Object;', versions)));
  const name = type.replaceAll('/', '.');
  const elements = values.map((value) => toJava(value, type.slice(1), versions));
  // Java does not compare the version of arrays.
  return new JavaArray(describeClass(name, 0n), type === '[B' ? Buffer.from(elements as number[]) : elements);
}

/** A field has the type of its value, or one before its name: `{ "name": "Li", "long age": 5 }`. */
function toInstance(
  value: { readonly [field: string]: Argument },
  className: string,
  versions: ClassVersions,
): JavaValue {
  if (className === 'java.lang.Object')
    throw new TypeError('An object needs a class, and the method declares only Object.');
  const fields = Object.entries(value).map(([key, content]) => {
    const [name = '', type = typeOf(content)] = key.split(' ').reverse();
    const letter = Object.entries(primitiveNames).find(([, each]) => each === type)?.[0];
    const fieldType = letter ?? `L${type.replaceAll('.', '/')};`;
    return { name, type: fieldType, value: toJava(content, fieldType, versions) };
  });
  // Java writes primitive fields first, and both groups by name.
  fields.sort((one, other) => order(one).localeCompare(order(other), 'en'));
  const types = Object.fromEntries(fields.map(({ name, type }) => [name, type]));
  const values = Object.fromEntries(fields.map((field) => [field.name, field.value]));
  return newJavaObject(describeClass(className, versions.get(className) ?? 0n, types), values);
}

function order({ name, type }: { name: string; type: string }): string {
  return `${isPrimitive(type) ? 0 : 1}${name}`;
}

function typeOf(value: Argument): string {
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value === 'number') return Number.isInteger(value) ? 'int' : 'double';
  if (typeof value === 'bigint') return 'long';
  if (typeof value === 'string') return 'java.lang.String';
  if (Array.isArray(value)) return 'java.util.List';
  return 'java.lang.Object';
}

function describe(value: Argument): string {
  return typeof value === 'object' ? 'An object' : `The ${typeof value} ${String(value)}`;
}
