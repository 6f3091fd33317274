import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newTempFolder } from '../run/temp-folder.js';

/** A git repository with one commit, in which a test runs the gate or the search with units of its own. */
export class CheckoutForTest {
  readonly folder = newTempFolder();
  readonly firstCommit: string;

  constructor() {
    this.git('init');
    this.write('.gitignore', '.test-results\n*.tmp\n');
    this.firstCommit = this.commit();
  }

  write(file: string, text = ''): void {
    writeFileSync(join(this.folder, file), text);
  }

  commit(): string {
    this.git('add .');
    this.git('-c user.name=test -c user.email=test@example.com commit --no-gpg-sign --allow-empty -m change');
    return this.git('rev-parse HEAD').slice(0, 8);
  }

  /** @param units the source text of the second argument of the module's `main` */
  start(module: 'main' | 'search', units: string, args: readonly string[], env = process.env) {
    const program = `import('./dist/tests/support/test-all/${module}.js').then(({ main }) =>
      main(${JSON.stringify(args)}, ${units}, ${JSON.stringify(this.folder)}));`;
    const child = spawn(process.execPath, ['--eval', program], { env });
    let text = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    const ended = once(child, 'close').then(([code]) => ({
      code: code as number | null,
      text,
      ran: [...(text.match(/(?<=^… )\S+(?= +about)/gm) ?? [])],
    }));
    return { child, ended };
  }

  private git(line: string): string {
    return execFileSync('git', line.split(' '), { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' });
  }
}
