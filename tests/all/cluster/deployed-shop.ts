import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../system/chart/tools.js';
import { skippedOnForeignNodes, type Target } from './check.js';
import { inCheckoutCopy, runLine } from './checkout-copy.js';
import { run } from './commands.js';
import { countRestarts, pods } from './pods.js';

/** The namespace and the release of `npm run deploy`. */
export const shop = 'shop';
export const accountFile = 'services/account/api/accounts.controller.ts';
/** Each program of the shop imports this file. */
export const sharedFile = 'packages/service-kit/logging/logger.ts';
const editedCode = "new Problem('unknown-account')";

/** A developer's clone, and the shop that `npm run deploy` makes from it. */
export class DeployedShop {
  constructor(
    readonly folder: string,
    readonly clusterOptions: string,
  ) {}

  static async use(
    { tool, kindCluster }: Target,
    work: (deployed: DeployedShop) => Promise<string>,
  ): Promise<string> {
    const withOptions = (options: string): Promise<string> =>
      inCheckoutCopy((folder) => work(new DeployedShop(folder, options)));
    if (tool !== undefined) return withOptions(tool === 'minikube' ? '--minikube' : '');
    if (kindCluster === undefined) return skippedOnForeignNodes;
    const existing = await run('kubectl', 'get', 'namespace', shop, '--ignore-not-found');
    assert.equal(
      existing,
      '',
      `The check needs the namespace ${shop} for itself. Delete that namespace first.`,
    );
    // After a failure, the namespace stays for its logs.
    const figures = await withOptions(`--cluster ${kindCluster}`);
    await run('kubectl', 'delete', 'namespace', shop, '--ignore-not-found');
    return figures;
  }

  /** Runs a line of the shell in the clone, and returns its output. */
  async run(line: string, expectedExitCode = 0): Promise<string> {
    const { exitCode, output } = await runLine(this.folder, line);
    assert.equal(exitCode, expectedExitCode, `${line}\n${output}`);
    return output;
  }

  deploy(options = '', expectedExitCode = 0): Promise<string> {
    return this.run(`npm run deploy -- ${this.clusterOptions} ${options}`, expectedExitCode);
  }

  tristate(...args: string[]): Promise<string> {
    return run(process.execPath, 'bootstrap/tristate.mjs', '--kube', `${shop}/${shop}`, ...args);
  }

  /** Returns the names of the pods that were replaced or restarted during `work`, without the release's prefix. */
  async replacedBy(work: () => Promise<unknown>): Promise<string[]> {
    const before = countRestarts(await pods(undefined, shop));
    await work();
    const after = countRestarts(await pods(undefined, shop));
    const changed = Object.keys(before).filter((key) => after[key] !== before[key]);
    const names = changed.map((key) => key.replaceAll(/^shop-tristate-|\/.*/g, ''));
    return [...new Set(names)].filter((name) => !name.startsWith('load-'));
  }

  /** Changes one line of account. @returns the text of the new version, which is random so that no cache has it */
  editAccount(): string {
    const version = `version ${randomUUID()}`;
    const source = readFileSync(path.join(root, accountFile), 'utf8');
    assert.ok(source.includes(editedCode), `${accountFile} no longer has ${editedCode}`);
    writeFileSync(
      path.join(this.folder, accountFile),
      source.replace(editedCode, `new Problem('unknown-account', '${version}')`),
    );
    return version;
  }

  /** Writes the original text of a file, followed by `code`. */
  append(file: string, code: string): void {
    writeFileSync(path.join(this.folder, file), readFileSync(path.join(root, file), 'utf8') + code);
  }
}
