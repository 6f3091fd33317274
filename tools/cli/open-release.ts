import type { Command } from 'commander';
import { Failure } from '#client/failure.js';
import { kubeOption } from './options.js';

/** `doctor` checks the cluster before a release exists, `forward` opens its own tunnel, and the others need no front door. */
const findOwnRelease = ['doctor', 'forward', 'backup', 'restore', 'aside', 'move-to-volumes'];

/**
 * Runs before each command. With `--kube`, it opens a tunnel to the front door of the release. The command then works as
 * with `--url` and `--admin-token-file`.
 *
 * @throws Failure if the command needs a shop on this machine
 */
export async function openRelease(program: Command, command: Command): Promise<void> {
  const name = kubeOption.slice('--'.length).replace(/ .*/, '');
  const own = command.getOptionValue(name) as string | undefined;
  const address = own ?? (program.getOptionValue(name) as string | undefined);
  if (address === undefined || findOwnRelease.includes(command.name())) return;
  const url = command.options.find(({ long }) => long === '--url');
  if (url === undefined || url.hidden) {
    // Of the environment, it is meant for other commands.
    if (program.getOptionValueSource(name) !== 'cli') return;
    throw new Failure(`\`tristate ${command.name()}\` cannot use a shop in Kubernetes: leave --kube out.`);
  }
  if (command.getOptionValueSource('url') === 'cli' || command.getOptionValueSource('state') === 'cli')
    throw new Failure('--kube already names the shop: leave --url and --state out.');
  // Loaded late, so that a command without `--kube` starts sooner.
  const { Release } = await import('#kube/release.js');
  const release = await Release.find(address);
  command.setOptionValue('release', release);
  command.setOptionValue('url', await release.openFrontDoor());
}
