/** A primitive value, `null`, or an object as data. `long` is a bigint, and `char` a string of one UTF-16 unit. */
export type JavaValue =
  | null
  | boolean
  | number
  | bigint
  | string
  | JavaObject
  | JavaArray
  | JavaEnum
  | JavaClass;

export interface JavaField {
  readonly name: string;
  /** In the notation of class files: `I`, `Ljava/lang/String;`, `[J`. */
  readonly type: string;
}

/** Bits of `ClassDescription.flags`. */
export const classFlags = {
  writeMethod: 1,
  serializable: 2,
  externalizable: 4,
  blockData: 8,
  enum: 16,
} as const;

/** The part of a class that the stream contains: the names of its fields, without any code. */
export interface ClassDescription {
  readonly name: string;
  readonly serialVersionUid: bigint;
  readonly flags: number;
  readonly fields: readonly JavaField[];
  readonly superClass: ClassDescription | null;
  /** Of a dynamic proxy, which has no name of its own. */
  readonly interfaces?: readonly string[];
}

/** Written by a class with a `writeObject` of its own: primitive values as bytes, and objects. */
export type Annotation = readonly (Buffer | JavaValue)[];

/** The state that one class of an object's hierarchy has written. */
export interface ClassSection {
  readonly type: ClassDescription;
  readonly fields: ReadonlyMap<string, JavaValue>;
  readonly annotation: Annotation;
}

export class JavaObject {
  /** The superclass comes first. */
  readonly sections: ClassSection[] = [];

  constructor(readonly type: ClassDescription) {}

  get className(): string {
    return this.type.name;
  }

  /** The value of a field. A class hides the fields of its superclasses. */
  field(name: string): JavaValue | undefined {
    return this.sections.findLast(({ fields }) => fields.has(name))?.fields.get(name);
  }

  annotationOf(className: string): Annotation {
    return this.sections.find(({ type }) => type.name === className)?.annotation ?? [];
  }
}

export class JavaArray {
  /** @param elements bytes of a `byte[]`, else values */
  constructor(
    readonly type: ClassDescription,
    public elements: Buffer | readonly JavaValue[],
  ) {}
}

export class JavaEnum {
  constructor(
    readonly type: ClassDescription,
    readonly constant: string,
  ) {}
}

export class JavaClass {
  constructor(readonly type: ClassDescription) {}
}

/** A class and its superclasses, the uppermost first. */
export function hierarchyOf(type: ClassDescription): ClassDescription[] {
  const hierarchy: ClassDescription[] = [];
  for (let each: ClassDescription | null = type; each !== null; each = each.superClass)
    hierarchy.unshift(each);
  return hierarchy;
}

/** @param fields for example `{ value: 'I' }` */
export function describeClass(
  name: string,
  serialVersionUid: bigint,
  fields: Readonly<Record<string, string>> = {},
  superClass: ClassDescription | null = null,
  flags: number = classFlags.serializable,
): ClassDescription {
  const list = Object.entries(fields).map(([field, type]) => ({ name: field, type }));
  return { name, serialVersionUid, flags, fields: list, superClass };
}

/**
 * @param values by the name of the field, for all classes of the hierarchy
 * @param annotations by the name of the class that wrote them
 */
export function newJavaObject(
  type: ClassDescription,
  values: Readonly<Record<string, JavaValue>> = {},
  annotations: Readonly<Record<string, Annotation>> = {},
): JavaObject {
  const object = new JavaObject(type);
  for (const each of hierarchyOf(type)) {
    const fields = new Map(each.fields.map(({ name }) => [name, values[name] ?? null]));
    object.sections.push({ type: each, fields, annotation: annotations[each.name] ?? [] });
  }
  return object;
}
