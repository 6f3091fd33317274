import { resolve } from 'node:path';
import type { Command } from 'commander';

import { newConsoleAddress } from '#client/console-address.js';
import { Failure } from '#client/failure.js';
import { onLoopback } from '#client/on-loopback.js';
import { exportConsole } from '../export-console.js';
import { findShop, type FoundShop } from '../find-shop.js';
import { openBrowser } from '../open-browser.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';
import { prepareOutputFiles, writeOutputFile } from '../output-files.js';

const idleMs = 60_000;

interface ConsoleCommandOptions extends ShopOptions {
  /** False with `--no-open`. */
  readonly open: boolean;
  readonly export?: string;
}

export function addConsole(program: Command): void {
  addShopOptions(
    program
      .command('console')
      .description('print an address of the web console that makes one browser the operator, and open it')
      .option('--no-open', 'print the address only')
      .option(
        '--export <file>',
        'write the console as one HTML file that needs no shop: simulators, matrix and talks',
      ),
  ).action((options: ConsoleCommandOptions) =>
    options.export === undefined ? printAddress(options) : writeFile(options.export, options),
  );
}

function writeFile(file: string, { json }: ConsoleCommandOptions): void {
  prepareOutputFiles({ export: file });
  const page = exportConsole();
  writeOutputFile(file, page);
  const bytes = Buffer.byteLength(page);
  if (json) printJson({ file: resolve(file), bytes });
  else
    process.stdout.write(
      `Wrote ${file}, ${(bytes / 1e6).toFixed(1)} MB. It opens in a browser, without a network.\n`,
    );
}

async function printAddress({ open, json, ...options }: ConsoleCommandOptions): Promise<void> {
  const shop = await findShop(options);
  const consoleUrl = (await options.release?.openConsole()) ?? (await findConsole(shop));
  const address = await newConsoleAddress(
    consoleUrl,
    shop.adminToken,
    shop.launched && onLoopback(consoleUrl),
  );
  if (json) printJson({ url: address });
  else process.stdout.write(`${address}\n`);
  if (open) openBrowser(address);
  if (options.release === undefined) return;
  process.stderr.write('The console is open until Ctrl-C.\n');
  // The forwarded port ends with this process, which nothing else keeps alive.
  await new Promise(() => setInterval(() => undefined, idleMs));
}

async function findConsole({ url, launched }: FoundShop): Promise<string> {
  if (launched !== undefined) {
    const { console } = launched.run;
    if (console !== undefined) return console.url;
    throw new Failure('The shop runs without a console. Start it again without --no-console.');
  }
  const { headers } = await fetch(url, { redirect: 'manual' });
  const location = headers.get('location');
  if (location !== null) return new URL(location, url).origin;
  throw new Failure(
    `The shop at ${url} has no public console. In Kubernetes, forward the port of the console, and log in with the ` +
      'admin token: docs/guide/kubernetes.md has the commands.',
  );
}
