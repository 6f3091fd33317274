/** Finds the shop that `backup`, `restore`, `aside` and `move-to-volumes` work on. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Option, type Command } from 'commander';

import { isSetName } from '#backup/aside-sets.js';
import { findComposeShop, type ComposeShop } from '#backup/containers/compose.js';
import { KubernetesShop } from '#backup/containers/kubernetes.js';
import { ContainerSite } from '#backup/containers/restore-containers.js';
import { MachineSite } from '#backup/machine/restore-machine.js';
import type { RestoreSite } from '#backup/restore.js';
import type { Words } from '#backup/shell.js';
import type { Progress } from '#bootstrap/shared/progress.mjs';
import { shellWord } from '#bootstrap/shared/shell-word.mjs';
import { Failure } from '#client/failure.js';
import { Kubectl } from '#kube/kubectl.js';
import { Release } from '#kube/release.js';
import { isSameFile } from '#launcher/state/state-files.js';
import { dataFolderOf, findStateFolder, stateArgument } from '#launcher/state/state-folder.js';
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

/** @throws Failure if no shop has run in the state folder */
export async function openSite(place: Place, progress: Progress): Promise<RestoreSite> {
  if (place.kind !== 'machine')
    return new ContainerSite(place.kind === 'compose' ? place.shop : await place.shop.open(), progress);
  const state = findStateFolder(place.state);
  if (state === undefined && existsSync(join(place.state, 'secrets')))
    throw new Failure(
      `${place.state} has lost its identity.json. See "A damaged identity" in docs/reference/launcher.md.`,
    );
  if (state === undefined)
    throw new Failure(`No shop has run in ${place.state}. Name its folder with --state.`);
  return new MachineSite(state, progress);
}

/** Returns a function that writes a command for this shop, from the command's name and its arguments. */
export function commandAt(place: Place): (words: Words) => string {
  return ([name = '', ...words]) => {
    const rest = words.map((word) => ` ${shellWord(word)}`).join('');
    if (place.kind === 'kubernetes') return `npx tristate --kube ${place.release.address} ${name}${rest}`;
    const where =
      place.kind === 'machine' ? stateArgument(place.state) : ` --project ${shellWord(place.shop.project)}`;
    return `npx tristate ${name}${where}${rest}`;
  };
}

/** Returns the set of this shop that an argument names, by its name or by its path. Undefined for another file or folder. */
export function setNameIn(place: Place, path: string): string | undefined {
  const name = basename(path);
  if (!isSetName(name)) return undefined;
  const state = place.kind === 'machine' ? findStateFolder(place.state) : undefined;
  return !existsSync(path) || (state && isSameFile(dirname(path), dataFolderOf(state))) ? name : undefined;
}
