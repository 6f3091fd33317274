import { open, rm, statfs } from 'node:fs/promises';
import path from 'node:path';
import { isDiskFull, syncFolder } from './durable-files.js';

const reservedBytes = 4 * 1024 * 1024;

/**
 * Space that a member gives back when its disk is full. Elections need a few bytes on disk: without them there would be
 * no leader, and no linearizable read.
 */
export class SpaceReserve {
  /** The disk was full, and the space has not returned yet. */
  isReleased = false;
  private readonly file: string;

  constructor(private readonly folder: string) {
    this.file = path.join(folder, 'reserve');
  }

  /** Takes the space, or takes it back, if twice as much is free. */
  async restore(): Promise<void> {
    const { bavail, bsize } = await statfs(this.folder);
    if (bavail * bsize < 2 * reservedBytes) {
      this.isReleased = true;
      return;
    }
    const handle = await open(this.file, 'w', 0o600);
    try {
      await handle.writeFile(Buffer.alloc(reservedBytes));
      await handle.sync();
    } catch (error) {
      // A quota or a limit can leave less space than the disk has.
      if (!isDiskFull(error)) throw error;
      this.isReleased = true;
      return;
    } finally {
      await handle.close();
    }
    await syncFolder(this.folder);
    this.isReleased = false;
  }

  /** Returns whether there was something to give back. */
  async release(): Promise<boolean> {
    if (this.isReleased) return false;
    this.isReleased = true;
    await rm(this.file, { force: true });
    return true;
  }
}
