import { crc32 } from 'node:zlib';

/**
 * A frame is one write to a log file: magic number, length and checksum of the content, and the content. The next write
 * begins after the former one is on disk, so only the last frame of a log can be incomplete.
 */
const magic = 0x54_53_4c_31;
const headerBytes = 12;

/** A part of the log is damaged, and its content is lost. */
export class CorruptFile extends Error {
  constructor(
    readonly file: string,
    readonly offset: number,
    what: string,
  ) {
    super(`${file} is damaged at offset ${offset}: ${what}`);
  }
}

export function encodeFrame(content: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(headerBytes + content.length);
  frame.writeUInt32BE(magic, 0);
  frame.writeUInt32BE(content.length, 4);
  frame.writeUInt32BE(crc32(content), 8);
  frame.set(content, headerBytes);
  return frame;
}

export interface Frames {
  readonly contents: readonly Uint8Array[];
  /** End of the last complete frame. Everything behind it is an interrupted write. */
  readonly end: number;
}

/** @throws CorruptFile if a complete frame follows a damaged one: then a finished write was damaged later. */
export function decodeFrames(file: string, bytes: Buffer): Frames {
  const contents: Uint8Array[] = [];
  let at = 0;
  for (;;) {
    const content = frameAt(bytes, at);
    if (content === undefined) break;
    contents.push(content);
    at += headerBytes + content.length;
  }
  const later = at < bytes.length ? nextFrameAfter(bytes, at) : undefined;
  if (later !== undefined)
    throw new CorruptFile(file, at, `a write is unreadable, and a later one at offset ${later} is complete`);
  return { contents, end: at };
}

function frameAt(bytes: Buffer, at: number): Uint8Array | undefined {
  if (at + headerBytes > bytes.length || bytes.readUInt32BE(at) !== magic) return undefined;
  const start = at + headerBytes;
  const end = start + bytes.readUInt32BE(at + 4);
  if (end > bytes.length) return undefined;
  const content = bytes.subarray(start, end);
  return crc32(content) === bytes.readUInt32BE(at + 8) ? content : undefined;
}

function nextFrameAfter(bytes: Buffer, damaged: number): number | undefined {
  const start = Buffer.alloc(4);
  start.writeUInt32BE(magic);
  for (let at = bytes.indexOf(start, damaged + 1); at >= 0; at = bytes.indexOf(start, at + 1))
    if (frameAt(bytes, at) !== undefined) return at;
  return undefined;
}
