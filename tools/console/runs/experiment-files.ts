import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type {
  ExperimentCheck,
  ExperimentFile,
  ShippedExperiment,
} from '#contract/console/experiment-runs.js';
import type { CommandLine } from './command-line.js';

/** Lists the shipped experiments and checks edited ones, through the command line. */
export class ExperimentFiles {
  private shipped: Promise<readonly ShippedExperiment[]> | undefined;

  /** @param folder has a file during its check */
  constructor(
    private readonly commandLine: CommandLine,
    private readonly folder: string,
  ) {}

  /** They belong to the installation, so one reading is enough. */
  list(): Promise<readonly ShippedExperiment[]> {
    this.shipped ??= this.commandLine.read(['run', '--list', '--json'], { shopOptions: [] }).then(
      (output) => (JSON.parse(output) as ShippedExperiment[]).filter(({ needsCommand }) => !needsCommand),
      (error: unknown) => {
        this.shipped = undefined;
        throw error;
      },
    );
    return this.shipped;
  }

  /** The reading takes a second, which can pass before a visitor opens the screen. That screen reports a failure. */
  preload(): void {
    if (this.commandLine.isInstalled) this.list().catch(() => undefined);
  }

  async check(file: ExperimentFile): Promise<ExperimentCheck> {
    mkdirSync(this.folder, { recursive: true });
    const cwd = mkdtempSync(join(this.folder, 'check-'));
    try {
      const words = ['run', writeExperiment(cwd, file), '--check', '--json'];
      const output = await this.commandLine
        .read(words, { cwd, shopOptions: this.commandLine.experimentOptions })
        .catch(outputOfRefusal);
      return JSON.parse(output) as ExperimentCheck;
    } finally {
      rmSync(cwd, { recursive: true, force: true });
    }
  }
}

/** @returns the name of the file. Reports show it, so commands run in its folder and get no path. */
export function writeExperiment(folder: string, { name, text }: ExperimentFile): string {
  writeFileSync(join(folder, `${name}.yaml`), text, { mode: 0o600 });
  return `${name}.yaml`;
}

/** For an invalid file, the command prints the problems and ends with an error. */
function outputOfRefusal(error: unknown): string {
  const { stdout = '' } = error as { readonly stdout?: string };
  if (stdout === '') throw error;
  return stdout;
}
