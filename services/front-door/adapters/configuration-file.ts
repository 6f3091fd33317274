import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** nginx's configuration, in a folder that it shares with nginx's container. */
export class ConfigurationFile {
  constructor(
    private readonly folder: string,
    private readonly signalsNginx = true,
  ) {}

  /** Writes the configuration, and tells nginx to reload it. nginx keeps the old one if the new one is invalid. */
  update(text: string): void {
    const path = join(this.folder, 'nginx.conf');
    writeFileSync(`${path}.next`, text);
    renameSync(`${path}.next`, path);
    if (this.signalsNginx) this.signal();
  }

  private signal(): void {
    let pid: number;
    try {
      pid = Number(readFileSync(join(this.folder, 'nginx.pid'), 'utf8'));
    } catch {
      // nginx has not started yet, and will read the file at its start.
      return;
    }
    try {
      process.kill(pid, 'SIGHUP');
    } catch {
      // nginx has just ended, and reads the file at its restart.
    }
  }
}
