import { JavaArray, JavaClass, JavaEnum, type JavaObject, type JavaValue } from './java-values.js';
import { referenceOf } from './remote-reference.js';

/** Objects that refer to the same object many times would fill the memory as text. */
const maxValues = 20_000;

/** Java's collections write their elements after their size. */
const lists = new Set(
  ['ArrayList', 'ArrayDeque', 'HashSet', 'LinkedList', 'PriorityQueue', 'TreeSet'].map(inUtil),
);
const maps = new Set(['HashMap', 'Hashtable', 'TreeMap', 'concurrent.ConcurrentHashMap'].map(inUtil));

function inUtil(name: string): string {
  return `java.util.${name}`;
}

/** Immutable collections (`List.of`) are written as another class, with a number for the kind. */
const immutable = { className: 'java.util.CollSer', map: 3 } as const;

/** Converts a value to what JSON can express. An object contains its class as `class`. */
export function toPlain(value: JavaValue): unknown {
  const ancestors = new Set<JavaValue>();
  let remaining = maxValues;
  return convert(value);

  function convert(each: JavaValue): unknown {
    if (remaining-- <= 0) return '…';
    if (typeof each === 'bigint') return Number.isSafeInteger(Number(each)) ? Number(each) : String(each);
    if (typeof each !== 'object' || each === null) return each;
    if (each instanceof JavaEnum) return each.constant;
    if (each instanceof JavaClass) return each.type.name;
    if (ancestors.has(each)) return { cycle: each.type.name };
    ancestors.add(each);
    const plain = each instanceof JavaArray ? convertArray(each) : convertObject(each);
    ancestors.delete(each);
    return plain;
  }

  function convertArray({ elements }: JavaArray): unknown {
    return Buffer.isBuffer(elements) ? elements.toString('hex') : elements.map(convert);
  }

  function convertObject(object: JavaObject): unknown {
    const { className } = object;
    const reference = referenceOf(object);
    if (reference !== undefined)
      return { remote: `${reference.host}:${reference.port}`, interfaces: reference.interfaces };
    if (/^java\.lang\.(?:Boolean|Byte|Character|Double|Float|Integer|Long|Short)$/.test(className))
      return convert(object.field('value') ?? null);
    if (className === 'javax.management.ObjectName') return object.annotationOf(className)[0] ?? null;
    if (className === 'javax.management.openmbean.CompositeDataSupport')
      return convert(object.field('contents') ?? null);
    if (className === 'javax.management.openmbean.TabularDataSupport')
      return rowsOf(convert(object.field('dataMap') ?? null));
    return convertCollection(object) ?? convertFields(object);
  }

  function convertCollection(object: JavaObject): unknown {
    for (const { type, annotation } of object.sections) {
      const [head] = annotation;
      if (type.name === 'java.util.Date' && Buffer.isBuffer(head) && head.length === 8)
        return dateOf(Number(head.readBigInt64BE()));
      const isImmutable = type.name === immutable.className;
      const isMap = maps.has(type.name) || (isImmutable && object.field('tag') === immutable.map);
      if (!isMap && !isImmutable && !lists.has(type.name)) continue;
      const elements = annotation
        .slice(annotation.findIndex((each) => Buffer.isBuffer(each)) + 1)
        .flatMap((each) => (Buffer.isBuffer(each) ? [] : [convert(each)]));
      return isMap ? entriesOf(elements) : elements;
    }
    return undefined;
  }

  function convertFields(object: JavaObject): unknown {
    const fields = object.sections.flatMap((section) => [...section.fields]);
    const data = object.sections.flatMap(({ annotation }) =>
      annotation.map((each) => (Buffer.isBuffer(each) ? each.toString('hex') : convert(each))),
    );
    return Object.fromEntries([
      ['class', object.className],
      ...fields.map(([name, value_]) => [name, convert(value_)] as const),
      ...(data.length === 0 ? [] : [['data', data] as const]),
    ]);
  }
}

function dateOf(ms: number): string {
  return Math.abs(ms) <= 8.64e15 ? new Date(ms).toISOString() : String(ms);
}

/** A table of JMX maps the key of each row to the row. Most tables are themselves maps, with two columns. */
function rowsOf(map: unknown): unknown {
  const rows = (Array.isArray(map) ? map : []).map((entry: unknown) => (entry as [unknown, object])[1]);
  const isMap = rows.every((row) => Object.keys(row).join() === 'key,value');
  if (!isMap) return rows;
  return Object.fromEntries(rows.map((row) => Object.values(row) as [string, unknown]));
}

/** Keys and values alternate. */
function entriesOf(elements: readonly unknown[]): unknown {
  const entries = elements.flatMap((key, index) =>
    index % 2 === 0 ? [[key, elements[index + 1]] as const] : [],
  );
  // ConcurrentHashMap marks its end by an empty entry.
  const present = entries.filter(([key]) => key !== null);
  if (present.every(([key]) => typeof key === 'string')) return Object.fromEntries(present) as object;
  return present;
}
