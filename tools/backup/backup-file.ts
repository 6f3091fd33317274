/**
 * The file of a backup: a first line, the archives one after the other, the manifest as JSON, and a last line with the
 * manifest's length and checksum. The manifest has the checksum of each archive, so a change of any byte is found.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import * as consumers from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { z } from 'zod';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { placeSchema, type Archive, type Backup } from './backup.js';
import { repeatIfCut } from './shell.js';

const signature = 'tristate backup ';
const firstLine = `${signature}1\n`;
const lengthDigits = 10;
const lastLineLength = lengthDigits + 64 + 3;
const maxManifestBytes = 16 * 2 ** 20;
const chunkBytes = 2 ** 20;

const archiveSchema = z.object({
  cluster: z.string().regex(/^[a-z0-9-]*$/),
  bytes: z.int(),
  sha256: z.string(),
});
const manifestSchema = z.object({
  /** The version of Tristate that has written the file. */
  version: z.string(),
  createdAt: z.iso.datetime(),
  place: placeSchema,
  stage: z.int(),
  postgresMajor: z.int(),
  databases: z.array(z.string()).optional(),
  files: z.record(z.string(), z.string()).optional(),
  archives: z.array(archiveSchema),
});

export type Manifest = z.infer<typeof manifestSchema>;
type Report = (text: string) => void;

const sha256 = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

export class BackupWriter {
  private readonly archives: Manifest['archives'] = [];
  bytes = 0;

  private constructor(private readonly file: FileHandle) {}

  /** Creates a new file that only its owner can read. */
  static async create(path: string): Promise<BackupWriter> {
    const writer = new BackupWriter(await open(path, 'ax', 0o600));
    await writer.write(Buffer.from(firstLine));
    return writer;
  }

  add(cluster: string, archive: Archive, onProgress: () => void): Promise<void> {
    const start = this.bytes;
    return repeatIfCut(async () => {
      await this.file.truncate((this.bytes = start));
      const hash = createHash('sha256');
      for await (const chunk of archive()) {
        hash.update(chunk);
        await this.write(chunk);
        onProgress();
      }
      this.archives.push({ cluster, bytes: this.bytes - start, sha256: hash.digest('hex') });
    });
  }

  /** The file is on the disk when this returns. */
  async finish(facts: Omit<Manifest, 'archives'>): Promise<void> {
    const manifest = Buffer.from(JSON.stringify({ ...facts, archives: this.archives }));
    const length = String(manifest.length).padStart(lengthDigits, '0');
    await this.write(Buffer.concat([manifest, Buffer.from(`\n${length} ${sha256(manifest)}\n`)]));
    await this.file.sync();
  }

  close(): Promise<void> {
    return this.file.close();
  }

  private async write(content: Buffer): Promise<void> {
    await this.file.appendFile(content);
    this.bytes += content.length;
  }
}

async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}

/** Tells by its first bytes which program has written a file. */
export async function kindOfFile(path: string): Promise<'backup' | 'gzip' | 'empty' | 'other'> {
  const start = await consumers.buffer(createReadStream(path, { end: signature.length - 1 }));
  if (start.length === 0) return 'empty';
  if (start.toString() === signature) return 'backup';
  return start.toString('hex', 0, 2) === '1f8b' ? 'gzip' : 'other';
}

function archiveAt(path: string, start: number, bytes: number): Archive {
  return async function* read() {
    const file = await open(path);
    yield* file.createReadStream({ start, end: start + bytes - 1, highWaterMark: chunkBytes });
  };
}

/** Decompresses an archive to its end, which also checks gzip's own length and checksum. */
async function measure(
  archive: Archive,
  onBytes: (bytes: number) => void,
  checkStart?: (start: Buffer) => void,
): Promise<{ unpackedBytes: number; checksum: string }> {
  const hash = createHash('sha256');
  let unpackedBytes = 0;
  async function* hashed(): AsyncGenerator<Buffer> {
    for await (const chunk of archive()) {
      hash.update(chunk);
      onBytes(chunk.length);
      yield chunk;
    }
  }
  await pipeline(hashed, createGunzip({ chunkSize: chunkBytes }), async (unpacked: AsyncIterable<Buffer>) => {
    for await (const chunk of unpacked) {
      if (unpackedBytes === 0) checkStart?.(chunk);
      unpackedBytes += chunk.length;
    }
  });
  return { unpackedBytes, checksum: hash.digest('hex') };
}

function percentOf(total: number, report: Report): (bytes: number) => void {
  let done = 0;
  return (bytes) => report(`${Math.floor(((done += bytes) / total) * 100)} %`);
}

export const damagedCode = 'damaged-backup';

const damaged = (name: string): Failure =>
  new Failure(`${name} is cut off or altered: its content does not match its checksums. Use another copy.`, {
    code: damagedCode,
  });

function explainGzipError(name: string): (error: unknown) => never {
  return (error) => {
    throw String(errorCode(error)).startsWith('Z_') ? damaged(name) : error;
  };
}

async function readManifest(path: string): Promise<{ manifest: Manifest; id: string }> {
  const file = await open(path);
  try {
    const { size } = await file.stat();
    if (size < firstLine.length + lastLineLength) throw damaged(path);
    if ((await readAt(file, 0, firstLine.length)).toString() !== firstLine)
      throw new Failure(`${path} is altered, or was written by a later version of Tristate.`);
    const lastLine = await readAt(file, size - lastLineLength, lastLineLength);
    const [, digits, id] = /^\n(\d+) (\w+)\n$/.exec(lastLine.toString()) ?? [];
    const start = size - lastLineLength - Number(digits);
    if (id === undefined || Number(digits) > maxManifestBytes || start < 0) throw damaged(path);
    const text = await readAt(file, start, Number(digits));
    if (sha256(text) !== id) throw damaged(path);
    const manifest = manifestSchema.parse(JSON.parse(text.toString()));
    if (manifest.archives.reduce((end, { bytes }) => end + bytes, firstLine.length) !== start)
      throw damaged(path);
    return { manifest, id };
  } finally {
    await file.close();
  }
}

/** Reads the whole file, and checks every byte. */
export async function readBackupFile(
  path: string,
  report: Report,
): Promise<Backup & Pick<Manifest, 'version'>> {
  const { manifest, id } = await readManifest(path);
  const { archives, place, ...facts } = manifest;
  const onBytes = percentOf(
    archives.reduce((sum, { bytes }) => sum + bytes, 0),
    report,
  );
  const clusters = new Map<string, { name: string; archives: Archive[]; unpackedBytes: number }>();
  let start = firstLine.length;
  for (const { cluster, bytes, sha256: expected } of archives) {
    if (bytes === 0) throw damaged(path);
    const archive = archiveAt(path, start, bytes);
    const { unpackedBytes, checksum } = await measure(archive, onBytes).catch(explainGzipError(path));
    if (checksum !== expected) throw damaged(path);
    const found = clusters.get(cluster) ?? { name: cluster, archives: [], unpackedBytes: 0 };
    found.archives.push(archive);
    found.unpackedBytes += unpackedBytes;
    clusters.set(cluster, found);
    start += bytes;
  }
  return {
    ...facts,
    name: path,
    id,
    places: [place],
    clusters: Array.from(clusters.values(), ({ archives: own, ...cluster }) => ({
      ...cluster,
      copies: [{ archives: own }],
    })),
  };
}

/** Reads a backup of 0.9.0 in containers: the output of pg_basebackup, which begins with the file `backup_label`. */
export async function readBaseBackup(path: string, bytes: number, report: Report): Promise<Backup> {
  const archive = archiveAt(path, 0, bytes);
  const checkStart = (start: Buffer): void => {
    if (!start.toString('latin1', 0, 13).startsWith('backup_label\0'))
      throw new Failure(
        `${path} is a compressed file, but no backup of a shop. If you have compressed a backup, unpack it first.`,
      );
  };
  const { unpackedBytes, checksum } = await measure(archive, percentOf(bytes, report), checkStart).catch(
    explainGzipError(path),
  );
  return {
    name: path,
    places: ['kubernetes', 'compose'],
    id: checksum,
    clusters: [{ name: undefined, copies: [{ archives: [archive] }], unpackedBytes }],
  };
}
