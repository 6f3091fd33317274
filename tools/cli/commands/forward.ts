import { Option, type Command } from 'commander';

import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { Kubectl } from '#kube/kubectl.js';
import { Release } from '#kube/release.js';
import { findFreePortFrom, isFreePort } from '#launcher/system/ports.js';
import { answersOk } from '#launcher/system/readiness.js';
import { allOptions, jsonOption, kubeOption, printJson, wholeNumber } from '../options.js';

const defaultPort = 8080;
const firstResponseTimeoutMs = 10_000;
/** Longer than the few seconds for which the tunnel stalls on a saturated node. */
const pingIntervalMs = 15_000;
const idleMs = 60_000;

interface ForwardOptions {
  readonly kube?: string;
  readonly port?: number;
  readonly json?: true;
}

export function addForward(program: Command): void {
  program
    .command('forward')
    .description(
      'forward a local port to the load balancer of a shop in Kubernetes until Ctrl-C; needs --kube',
    )
    .option(
      '--port <port>',
      `port on 127.0.0.1 (default: ${defaultPort}, or the next free one)`,
      wholeNumber(1, 65_535),
    )
    .addOption(new Option(kubeOption).hideHelp())
    .addOption(jsonOption())
    .addHelpText('after', '\nExample:\n  npx tristate --kube shop/shop forward')
    .action((_options: unknown, command: Command) => forward(allOptions<ForwardOptions>(command)));
}

async function forward({ kube, port, json }: ForwardOptions): Promise<void> {
  if (kube === undefined) throw new Failure('Name the shop, as in `npx tristate --kube shop/shop forward`.');
  if (port !== undefined && !(await isFreePort(port)))
    throw new Failure(`Port ${port} is in use, or requires root. Choose another --port, or leave it out.`);
  const release = await Release.find(kube, await Kubectl.currentContext());
  const localPort = port ?? (await findFreePortFrom(defaultPort));
  const url = `http://localhost:${localPort}`;
  await release.openFrontDoor({
    localPort,
    pingIntervalMs,
    onLost: () => process.stderr.write(`Lost the connection to ${release.address}. Reconnecting.\n`),
    onReconnected: () => process.stderr.write(`Reconnected to ${release.address}.\n`),
  });
  if (!(await waitFor(() => answersOk(localPort, '/healthz'), { timeoutMs: firstResponseTimeoutMs })))
    throw new Failure(
      `The load balancer of ${release.address} does not respond. Try again when its pods are ready.`,
    );
  if (json) printJson({ url });
  else process.stdout.write(`${url}\n`);
  process.stderr.write('The address is open until Ctrl-C.\n');
  // The tunnel does not keep this process alive.
  await new Promise(() => setInterval(() => undefined, idleMs));
}
