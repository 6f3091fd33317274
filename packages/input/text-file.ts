import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** A file of the user cannot be read as text. The message names the file and the cause. */
export class UnreadableFile extends Error {}

const mebibyte = 1024 * 1024;
const defaultMaxBytes = 16 * mebibyte;
const chunkBytes = 64 * 1024;
const causes: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  ENOTDIR: 'there is no such file',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
  Z_BUF_ERROR: 'its gzip data is cut off',
  Z_DATA_ERROR: 'its gzip data is damaged',
  ERR_ENCODING_INVALID_ENCODED_DATA: 'it is not text in UTF-8 or UTF-16. Save it as UTF-8',
};

/**
 * Reads a file as editors and shells save it: UTF-8, or UTF-16 with its byte order mark, and with any kind of
 * line end. The result has no mark, and its lines end with `\n`.
 */
export function readTextFile(file: string, maxBytes = defaultMaxBytes): string {
  try {
    const bytes = readAtMost(file, maxBytes);
    // Replacing invalid bytes would make different values equal, so they are an error.
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    if (text.includes('\0')) throw new Error('it contains zero bytes. Save it as UTF-8');
    return text.replace(/\r\n?/g, '\n');
  } catch (cause) {
    throw unreadableFile(file, cause);
  }
}

export function unreadableFile(file: string, cause: unknown): UnreadableFile {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return new UnreadableFile(`Cannot read ${file}: ${causes[code] ?? message}.`, { cause });
}

function readAtMost(file: string, maxBytes: number): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const { size } = fstatSync(descriptor);
    const chunk = Buffer.alloc(chunkBytes);
    const chunks: Buffer[] = [];
    // A pipe has no size, so the bytes are counted as well.
    for (let total = 0; Math.max(size, total) <= maxBytes;) {
      const count = readSync(descriptor, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      total += count;
    }
    const limit = maxBytes < mebibyte ? `${maxBytes / 1024} KiB` : `${maxBytes / mebibyte} MiB`;
    throw new Error(`it is larger than the limit of ${limit}`);
  } finally {
    closeSync(descriptor);
  }
}

/** Returns the encoding that the byte order mark names. `TextDecoder` removes the mark. */
export function encodingOf([first, second]: Buffer): string {
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  return first === 0xff && second === 0xfe ? 'utf-16le' : 'utf-8';
}
