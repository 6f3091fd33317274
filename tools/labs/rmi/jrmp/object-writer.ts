import { ByteWriter } from './byte-writer.js';
import {
  classFlags,
  hierarchyOf,
  JavaArray,
  JavaClass,
  JavaEnum,
  JavaObject,
  type ClassDescription,
  type JavaValue,
} from './java-values.js';
import { isPrimitive } from './primitive-values.js';
import { firstHandle, streamHeader, tags } from './stream-tags.js';

/** Writes primitive values and objects as Java's RMI does: each class has an empty URL of its code. */
export class ObjectWriter {
  private readonly out = new ByteWriter();
  private readonly block = new ByteWriter();
  private readonly handles = new Map<JavaValue | ClassDescription, number>();
  private nextHandle = firstHandle;

  /** @param message the first byte, which is the kind of the message */
  constructor(message: number) {
    this.out.byte(message).uint32(streamHeader);
  }

  /** Bytes between objects. The stream packs all bytes up to the next object into one block. */
  blockData(bytes: Buffer): this {
    this.block.raw(bytes);
    return this;
  }

  /** A parameter or a result. */
  value(type: string, value: JavaValue): this {
    if (isPrimitive(type)) {
      this.block.primitive(type, value);
    } else {
      this.endBlock();
      this.object(value);
    }
    return this;
  }

  finish(): Buffer {
    this.endBlock();
    return this.out.finish();
  }

  private endBlock(): void {
    const { size } = this.block;
    if (size === 0) return;
    if (size > 0xff) this.out.byte(tags.longBlockData).uint32(size);
    else this.out.byte(tags.blockData).byte(size);
    this.out.raw(this.block.finish());
    this.block.clear();
  }

  private object(value: JavaValue): void {
    if (value === null) return void this.out.byte(tags.null);
    if (this.isWritten(value)) return;
    if (typeof value === 'string') return this.text(value);
    if (value instanceof JavaObject) return this.instance(value);
    if (value instanceof JavaArray) return this.array(value);
    if (value instanceof JavaEnum) {
      this.out.byte(tags.enum);
      this.classDescription(value.type);
      this.remember(value);
      return this.object(value.constant);
    }
    if (value instanceof JavaClass) {
      this.out.byte(tags.class);
      this.classDescription(value.type);
      return this.remember(value);
    }
    throw new TypeError(`A ${typeof value} is no object of Java: choose its class.`);
  }

  private text(text: string): void {
    this.remember(text);
    if (3 * text.length <= 0xffff) this.out.byte(tags.string).shortText(text);
    else this.out.byte(tags.longString).longText(text);
  }

  private instance(object: JavaObject): void {
    this.out.byte(tags.object);
    this.classDescription(object.type);
    this.remember(object);
    for (const type of hierarchyOf(object.type)) {
      const section = object.sections.find((each) => each.type === type);
      for (const field of type.fields) this.element(field.type, section?.fields.get(field.name) ?? null);
      if ((type.flags & (classFlags.writeMethod | classFlags.externalizable)) === 0) continue;
      for (const content of section?.annotation ?? []) {
        if (Buffer.isBuffer(content)) this.blockData(content);
        else this.value('L', content);
      }
      this.endBlock();
      this.out.byte(tags.endBlockData);
    }
  }

  private array(array: JavaArray): void {
    const { type, elements } = array;
    this.out.byte(tags.array);
    this.classDescription(type);
    this.remember(array);
    this.out.uint32(elements.length);
    if (Buffer.isBuffer(elements)) this.out.raw(elements);
    else for (const element of elements) this.element(type.name.slice(1), element);
  }

  private element(type: string, value: JavaValue): void {
    if (isPrimitive(type)) this.out.primitive(type, value);
    else this.object(value);
  }

  private classDescription(type: ClassDescription | null): void {
    if (type === null) return void this.out.byte(tags.null);
    if (this.isWritten(type)) return;
    if (type.interfaces === undefined) this.ordinaryClass(type);
    else this.proxyClass(type, type.interfaces);
    this.out.byte(tags.null).byte(tags.endBlockData);
    this.classDescription(type.superClass);
  }

  private ordinaryClass(type: ClassDescription): void {
    this.out.byte(tags.classDescription).shortText(type.name).primitive('J', type.serialVersionUid);
    this.remember(type);
    this.out.byte(type.flags).uint16(type.fields.length);
    for (const field of type.fields) {
      this.out.byte(field.type.charCodeAt(0)).shortText(field.name);
      if (!isPrimitive(field.type)) this.object(field.type);
    }
  }

  private proxyClass(type: ClassDescription, interfaces: readonly string[]): void {
    this.remember(type);
    this.out.byte(tags.proxyClassDescription).uint32(interfaces.length);
    for (const name of interfaces) this.out.shortText(name);
  }

  private isWritten(value: JavaValue | ClassDescription): boolean {
    const handle = this.handles.get(value);
    if (handle !== undefined) this.out.byte(tags.reference).uint32(handle);
    return handle !== undefined;
  }

  private remember(value: JavaValue | ClassDescription): void {
    this.handles.set(value, this.nextHandle++);
  }
}
