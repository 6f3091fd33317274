/** Finds the shop that `backup`, `restore` and `move-to-volumes` work on. */
import { Option, type Command } from 'commander';

import { findComposeShop, type ComposeShop } from '#backup/containers/compose.js';
import { KubernetesShop } from '#backup/containers/kubernetes.js';
import { Failure } from '#client/failure.js';
import { Kubectl } from '#kube/kubectl.js';
import { Release } from '#kube/release.js';
import { jsonOption, kubeOption, stateOption, type CommonOptions } from './options.js';

export interface PlaceOptions extends CommonOptions {
  readonly kube?: string;
  readonly compose?: true;
  readonly project?: string;
}

export type Place =
  | { readonly kind: 'machine'; readonly state: string }
  | { readonly kind: 'compose'; readonly shop: ComposeShop }
  | { readonly kind: 'kubernetes'; readonly shop: KubernetesShop; readonly release: Release };

export function addPlaceOptions(command: Command): Command {
  return command
    .addOption(stateOption())
    .addOption(
      new Option('--compose', 'the shop that runs under Docker Compose').conflicts(['state', 'kube']),
    )
    .addOption(
      new Option('--project <name>', "Compose's project, if several have a shop")
        .implies({ compose: true })
        .conflicts(['state', 'kube']),
    )
    .addOption(new Option(kubeOption).hideHelp().conflicts('state'))
    .addOption(jsonOption());
}

/** An option wins over a variable. TRISTATE_URL names a shop that these commands cannot reach, so it is never ignored. */
export async function findPlace(command: Command): Promise<Place> {
  const { state, compose, project, kube: own } = command.opts<PlaceOptions>();
  const isChosen = compose === true || command.getOptionValueSource('state') === 'cli';
  if (isChosen && command.parent?.getOptionValueSource('kube') === 'cli')
    throw new Failure('--kube already names the shop: leave --state and --compose out.');
  if (compose) return { kind: 'compose', shop: await findComposeShop(project) };
  if (isChosen) return { kind: 'machine', state };
  const address = own ?? (command.parent?.getOptionValue('kube') as string | undefined);
  if (address !== undefined) {
    const context = await Kubectl.currentContext();
    const release = await Release.find(address, context);
    return { kind: 'kubernetes', shop: new KubernetesShop(release, context), release };
  }
  if (process.env['TRISTATE_URL'])
    throw new Failure(
      `TRISTATE_URL names a shop, but \`${command.name()}\` needs its servers. Add --compose, --kube NAMESPACE/RELEASE or --state FOLDER.`,
    );
  return { kind: 'machine', state };
}
