import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { Failure } from '#client/failure.js';

/** A small file system in a file. It can hang, fill up, and lose its power. Needs root. */
export class LoopDisk {
  private constructor(
    readonly folder: string,
    private readonly image: string,
  ) {}

  static create(folder: string, megabytes: number): LoopDisk {
    if (process.getuid?.() !== 0) throw new Failure('Only root can create a disk. Run this suite as root.');
    const image = `${folder}.img`;
    writeFileSync(image, '');
    truncateSync(image, megabytes * 1024 * 1024);
    execFileSync('mkfs.ext4', ['-q', image]);
    const disk = new LoopDisk(folder, image);
    disk.mount();
    return disk;
  }

  freeze(): void {
    execFileSync('fsfreeze', ['--freeze', this.folder]);
  }

  unfreeze(): void {
    execFileSync('fsfreeze', ['--unfreeze', this.folder]);
  }

  /** Copies what would be on the disk after a power failure: only data that was synced. */
  copyWithoutCache(): string {
    const copy = `${this.image}.copy`;
    copyFileSync(this.image, copy);
    return copy;
  }

  /** Continues with the content of an earlier copy. */
  replaceBy(copy: string): void {
    this.unmount();
    copyFileSync(copy, this.image);
    this.mount();
  }

  remove(): void {
    this.unmount();
    rmSync(this.image, { force: true });
  }

  private mount(): void {
    mkdirSync(this.folder, { recursive: true });
    // By default, ext4 commits its journal every five seconds, also without a sync.
    execFileSync('mount', ['-o', 'loop,commit=600', this.image, this.folder]);
  }

  private unmount(): void {
    execFileSync('umount', [this.folder]);
  }
}
