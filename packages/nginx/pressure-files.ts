import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { pressureFolder } from './limits.js';

/**
 * Reports overloaded services to a running nginx: one file for each, in a folder that nginx's configuration
 * checks.
 */
export class PressureFiles {
  private readonly folder: string;
  private readonly present: Set<string>;

  /** @param prefix nginx's prefix; files of an earlier run are kept */
  constructor(prefix: string) {
    this.folder = join(prefix, pressureFolder);
    mkdirSync(this.folder, { recursive: true });
    this.present = new Set(readdirSync(this.folder));
  }

  /** @throws if the folder cannot be written; the next call retries */
  update(services: readonly string[]): void {
    for (const service of services)
      if (!this.present.has(service)) {
        writeFileSync(join(this.folder, service), '');
        this.present.add(service);
      }
    for (const service of this.present)
      if (!services.includes(service)) {
        rmSync(join(this.folder, service), { force: true });
        this.present.delete(service);
      }
  }
}
