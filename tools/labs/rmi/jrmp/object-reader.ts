import type { ByteSource, Reading } from './byte-source.js';
import { ProtocolError } from './errors.js';
import {
  classFlags,
  hierarchyOf,
  JavaArray,
  JavaClass,
  JavaEnum,
  JavaObject,
  type Annotation,
  type ClassDescription,
  type JavaField,
  type JavaValue,
} from './java-values.js';
import { decodeModifiedUtf8 } from './modified-utf8.js';
import { isPrimitive, primitiveBytes, readPrimitive } from './primitive-values.js';
import { firstHandle, streamHeader, tags } from './stream-tags.js';

export interface StreamLimits {
  /** Bytes of one message. */
  readonly maxBytes: number;
  /** Objects within objects. */
  readonly maxDepth: number;
  /** Objects, and the parts that their superclasses have written. */
  readonly maxParts: number;
}

export const defaultStreamLimits: StreamLimits = { maxBytes: 1 << 20, maxDepth: 200, maxParts: 50_000 };

interface OpenDescription extends ClassDescription {
  flags: number;
  fields: JavaField[];
  superClass: ClassDescription | null;
}

/** Reads objects as data. Classes are neither needed nor loaded. */
export class ObjectReader {
  private handles: (JavaValue | ClassDescription)[] = [];
  /** Descriptions whose superclass has not been read yet. */
  private readonly open = new Set<JavaValue | ClassDescription>();
  private blockBytes = 0;
  private depth = 0;
  private parts = 0;

  constructor(
    private readonly source: ByteSource,
    private readonly limits: StreamLimits,
  ) {
    source.limit(limits.maxBytes);
  }

  *header(): Reading<void> {
    const header = (yield* this.bytes(4)).readUInt32BE();
    if (header !== streamHeader) throw new ProtocolError('The message contains no stream of Java objects.');
  }

  /** Primitive values between objects, which the stream packs into blocks. */
  *blockData(count: number): Reading<Buffer> {
    const parts: Buffer[] = [];
    for (let missing = count; missing > 0;) {
      while (this.blockBytes === 0) this.blockBytes = yield* this.blockLength();
      const part = Math.min(missing, this.blockBytes);
      parts.push(yield* this.bytes(part));
      this.blockBytes -= part;
      missing -= part;
    }
    return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts);
  }

  /** A parameter or a result. */
  *value(type: string): Reading<JavaValue> {
    if (isPrimitive(type)) return readPrimitive(type, yield* this.blockData(primitiveBytes(type)));
    if (this.blockBytes > 0) throw new ProtocolError('The message has bytes where an object is expected.');
    return yield* this.object();
  }

  private *blockLength(): Reading<number> {
    const tag = yield* this.byte();
    if (tag === tags.blockData) return yield* this.byte();
    if (tag === tags.longBlockData) return this.lengthOf(yield* this.bytes(4));
    throw new ProtocolError(`The message has the tag ${hex(tag)} where a primitive value is expected.`);
  }

  private *object(): Reading<JavaValue> {
    let tag = yield* this.byte();
    while (tag === tags.reset) {
      this.handles = [];
      tag = yield* this.byte();
    }
    return yield* this.content(tag);
  }

  private *content(tag: number): Reading<JavaValue> {
    if (tag === tags.null) return null;
    if (tag === tags.reference) return this.valueOf(yield* this.bytes(4));
    if (tag === tags.string) return this.remember(yield* this.text());
    if (++this.depth > this.limits.maxDepth)
      throw new ProtocolError(`The objects are nested deeper than ${this.limits.maxDepth} levels.`);
    const value = yield* this.nested(tag);
    this.depth -= 1;
    return value;
  }

  private *nested(tag: number): Reading<JavaValue> {
    switch (tag) {
      case tags.object:
        return yield* this.instance();
      case tags.array:
        return yield* this.array();
      case tags.longString:
        return this.remember(yield* this.longText());
      case tags.enum: {
        const type = yield* this.requiredClass();
        const index = this.reserve();
        return this.fill(index, new JavaEnum(type, yield* this.requiredText()));
      }
      case tags.class:
        return this.remember(new JavaClass(yield* this.requiredClass()));
      case tags.exception:
        throw new ProtocolError('The sender failed while it wrote the message.');
      default:
        throw new ProtocolError(`The message has the unknown tag ${hex(tag)}.`);
    }
  }

  private *instance(): Reading<JavaObject> {
    const type = yield* this.requiredClass();
    const object = this.remember(new JavaObject(type));
    for (const each of hierarchyOf(type)) {
      this.countPart();
      const { flags } = each;
      const isExternal = (flags & classFlags.externalizable) !== 0;
      if (isExternal && (flags & classFlags.blockData) === 0)
        throw new ProtocolError(`Only the class ${each.name} can read its data.`);
      const fields = isExternal ? new Map<string, JavaValue>() : yield* this.fieldsOf(each);
      const annotation = isExternal || (flags & classFlags.writeMethod) !== 0 ? yield* this.annotation() : [];
      if (fields.size > 0 || annotation.length > 0) object.sections.push({ type: each, fields, annotation });
    }
    return object;
  }

  private *fieldsOf(type: ClassDescription): Reading<Map<string, JavaValue>> {
    const values = new Map<string, JavaValue>();
    for (const field of type.fields) values.set(field.name, yield* this.element(field.type));
    return values;
  }

  /** A field of an object, or an element of an array. */
  private *element(type: string): Reading<JavaValue> {
    if (!isPrimitive(type)) return yield* this.object();
    return readPrimitive(type, yield* this.bytes(primitiveBytes(type)));
  }

  private *array(): Reading<JavaArray> {
    const type = yield* this.requiredClass();
    const elementType = type.name.slice(1);
    if (!type.name.startsWith('[') || elementType === '')
      throw new ProtocolError(`The class ${type.name} is not an array.`);
    const array = this.remember(new JavaArray(type, []));
    const length = this.lengthOf(yield* this.bytes(4));
    // Each element has at least one byte: a length beyond the limit is rejected before anything is allocated.
    this.source.has(length * Math.max(1, primitiveBytes(elementType)));
    if (elementType === 'B') {
      array.elements = Buffer.from(yield* this.bytes(length));
      return array;
    }
    const elements: JavaValue[] = [];
    array.elements = elements;
    while (elements.length < length) elements.push(yield* this.element(elementType));
    return array;
  }

  private *annotation(): Reading<Annotation> {
    const contents: (Buffer | JavaValue)[] = [];
    for (;;) {
      const tag = yield* this.byte();
      if (tag === tags.endBlockData) return contents;
      if (tag === tags.blockData || tag === tags.longBlockData) {
        const length = tag === tags.blockData ? yield* this.byte() : this.lengthOf(yield* this.bytes(4));
        const block = Buffer.from(yield* this.bytes(length));
        const last = contents.at(-1);
        if (Buffer.isBuffer(last)) contents[contents.length - 1] = Buffer.concat([last, block]);
        else contents.push(block);
      } else {
        contents.push(yield* this.content(tag));
      }
    }
  }

  private *requiredClass(): Reading<ClassDescription> {
    const type = yield* this.classDescription();
    if (type === null) throw new ProtocolError('The message has an object without a class.');
    return type;
  }

  private *classDescription(): Reading<ClassDescription | null> {
    const tag = yield* this.byte();
    if (tag === tags.null) return null;
    if (tag === tags.reference) {
      const type = this.entryOf(yield* this.bytes(4));
      if (!isDescription(type) || this.open.has(type))
        throw new ProtocolError('The message refers to a class that it does not describe.');
      return type;
    }
    if (tag !== tags.classDescription && tag !== tags.proxyClassDescription)
      throw new ProtocolError(`The message has the tag ${hex(tag)} where a class is expected.`);
    if (++this.depth > this.limits.maxDepth)
      throw new ProtocolError(`The classes are nested deeper than ${this.limits.maxDepth} levels.`);
    const type = yield* tag === tags.classDescription ? this.ordinaryClass() : this.proxyClass();
    // The URL of the code, which is never loaded.
    yield* this.annotation();
    type.superClass = yield* this.classDescription();
    this.open.delete(type);
    this.depth -= 1;
    return type;
  }

  private *ordinaryClass(): Reading<OpenDescription> {
    const name = yield* this.text();
    const serialVersionUid = (yield* this.bytes(8)).readBigInt64BE();
    const type: OpenDescription = { name, serialVersionUid, flags: 0, fields: [], superClass: null };
    this.open.add(this.remember(type));
    const head = yield* this.bytes(3);
    type.flags = head.readUInt8();
    for (let missing = head.readUInt16BE(1); missing > 0; missing--) {
      const letter = String.fromCharCode(yield* this.byte());
      const field = yield* this.text();
      if (!isPrimitive(letter) && letter !== 'L' && letter !== '[')
        throw new ProtocolError(`The field ${field} of ${name} has an unknown type.`);
      type.fields.push({ name: field, type: isPrimitive(letter) ? letter : yield* this.requiredText() });
    }
    return type;
  }

  private *proxyClass(): Reading<OpenDescription> {
    const interfaces: string[] = [];
    const { serializable: flags } = classFlags;
    const type = { name: 'proxy', serialVersionUid: 0n, flags, fields: [], superClass: null, interfaces };
    this.open.add(this.remember(type));
    for (let missing = this.lengthOf(yield* this.bytes(4)); missing > 0; missing--)
      interfaces.push(yield* this.text());
    return type;
  }

  private *requiredText(): Reading<string> {
    const text = yield* this.object();
    if (typeof text !== 'string')
      throw new ProtocolError('The message has an object where a name is expected.');
    return text;
  }

  private *text(): Reading<string> {
    const length = (yield* this.bytes(2)).readUInt16BE();
    return decodeModifiedUtf8(yield* this.bytes(length));
  }

  private *longText(): Reading<string> {
    const length = (yield* this.bytes(8)).readBigUInt64BE();
    return decodeModifiedUtf8(yield* this.bytes(Number(length)));
  }

  private *byte(): Reading<number> {
    if (!this.source.has(1)) yield 1;
    return this.source.takeByte();
  }

  private *bytes(count: number): Reading<Buffer> {
    if (!this.source.has(count)) yield count;
    return this.source.take(count);
  }

  private lengthOf(bytes: Buffer): number {
    const length = bytes.readInt32BE();
    if (length < 0) throw new ProtocolError(`The message has the length ${length}.`);
    return length;
  }

  private remember<Entry extends JavaValue | ClassDescription>(entry: Entry): Entry {
    this.countPart();
    this.handles.push(entry);
    return entry;
  }

  /** Takes the number of an object that its own content precedes. */
  private reserve(): number {
    this.countPart();
    return this.handles.push(null) - 1;
  }

  private fill<Entry extends JavaValue>(index: number, entry: Entry): Entry {
    this.handles[index] = entry;
    return entry;
  }

  private entryOf(bytes: Buffer): JavaValue | ClassDescription {
    const entry = this.handles[bytes.readInt32BE() - firstHandle];
    if (entry === undefined)
      throw new ProtocolError('The message refers to an object that it does not contain.');
    return entry;
  }

  private valueOf(bytes: Buffer): JavaValue {
    const entry = this.entryOf(bytes);
    return isDescription(entry) ? new JavaClass(entry) : entry;
  }

  private countPart(): void {
    if (++this.parts > this.limits.maxParts)
      throw new ProtocolError(`The message has more than ${this.limits.maxParts} objects.`);
  }
}

function isDescription(entry: JavaValue | ClassDescription): entry is ClassDescription {
  return typeof entry === 'object' && entry !== null && 'serialVersionUid' in entry;
}

function hex(tag: number): string {
  return `0x${tag.toString(16).padStart(2, '0')}`;
}
