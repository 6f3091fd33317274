import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { isUnderDev } from '../system/under-dev.js';
import { readInspectedService } from '../plan/inspected-service.js';
import type { PlannedService } from '../plan/plan.js';
import { repositoryRoot } from '../repository.js';
import { fileOfProgram } from '../plan/values/declared-services.js';

/**
 * Returns Node's last arguments for a service. If the launcher runs with source maps, the service does too, and starts
 * from its modules: the source map of a whole bundle is so large that the first stack trace would stall the process.
 */
export function programArguments(bundle: string): string[] {
  if (!process.sourceMapsEnabled) return [bundle];
  const main = ['dist/services', 'dist/examples']
    .map((folder) => join(repositoryRoot, folder))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    .find((file) => basename(file) === 'main.js' && fileOfProgram(dirname(file)) === bundle);
  // Modules load faster without the optimizer. `serve` enables the optimizer when it is ready.
  return main === undefined ? [bundle] : ['--enable-source-maps', '--no-opt', main];
}

/** Returns the variables through which a debugger follows `npm run dev` into a service, as VS Code's auto attach does. */
export function debuggerEnvironment(): Record<string, string> {
  const { NODE_OPTIONS = '', VSCODE_INSPECTOR_OPTIONS = '' } = process.env;
  return isUnderDev ? { NODE_OPTIONS, VSCODE_INSPECTOR_OPTIONS } : {};
}

/** At its exit, Node waits until the debugger has disconnected. That would block the restart after a saved file. */
const disconnectAtExit = 'import { close } from "node:inspector"; process.on("exit", () => close());';

/** Returns the arguments that open Node's inspector, if the instance belongs to the inspected service. */
export function inspectorArguments(instance: PlannedService, all: readonly PlannedService[]): string[] {
  const { name: wanted, firstPort } = readInspectedService();
  const index = all
    .filter(({ service }) => service === wanted)
    .findIndex(({ name }) => name === instance.name);
  if (index < 0) return [];
  return [
    `--inspect=127.0.0.1:${firstPort + index}`,
    `--import=data:text/javascript,${encodeURIComponent(disconnectAtExit)}`,
  ];
}
