import type { Command } from 'commander';

import { newConsoleAddress } from '#client/console-address.js';
import { Failure } from '#client/failure.js';
import { onLoopback } from '#client/on-loopback.js';
import { findShop, type FoundShop } from '../find-shop.js';
import { openBrowser } from '../open-browser.js';
import { addShopOptions, printJson, type ShopOptions } from '../options.js';

const idleMs = 60_000;

interface ConsoleCommandOptions extends ShopOptions {
  /** False with `--no-open`. */
  readonly open: boolean;
}

export function addConsole(program: Command): void {
  addShopOptions(
    program
      .command('console')
      .description('print an address of the web console that makes one browser the operator, and open it')
      .option('--no-open', 'print the address only'),
  ).action(printAddress);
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
      'admin token: docs/kubernetes.md has the commands.',
  );
}
