import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { alone } from '#bootstrap/shared/alone.mjs';
import { Failure } from '#client/failure.js';
import { isBuiltIn } from '#contract/service-names.js';
import { UnreadableFile } from '#input/text-file.js';
import { chartFolder } from '#launcher/repository.js';
import { canaryOf } from '#launcher/plan/values/canaries.js';
import { mappingOf, mergeValues, overlay, valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import { readOwnValues } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import { planAddress } from './address.js';
import { listWarnings } from './chart-warnings.js';
import { kindCluster, minikubeCluster, type Cluster } from './clusters.js';
import { confirmShop } from './confirm-order.js';
import { loopbackProxies } from './engine.js';
import { HelmRelease } from './helm-release.js';
import { TreeImage } from './image.js';
import { listNextSteps } from './next-steps.js';
import { helmOptions, type DeployOptions } from './options.js';
import { fillInTags, pendingTags, type Tags } from './program-tags.js';
import { applyChart, previewUpgrade, rollOut } from './roll-out.js';
import { mirroredImages, pullForNodes } from './server-images.js';
import { Shell, type Words } from './shell.js';
import { checkValues, isSmall, startCluster } from './start-cluster.js';
import {
  describeVersions,
  promote,
  replaceAll,
  servicesOf,
  startCanary,
  tagOfService,
  undoPromotion,
} from './versions.js';
import { waitForPods } from './wait-for-pods.js';

/**
 * `npm run deploy`: from the working tree to a confirmed order on kind or minikube.
 * @param args the options as typed, which `--watch` repeats after each save
 */
export async function deployShop(options: DeployOptions, args: readonly string[]): Promise<void> {
  const { values: given } = await readOwnValues(options, readSchema(chartFolder)).catch((cause: unknown) => {
    throw cause instanceof UnreadableFile ? new Failure(cause.message, { cause }) : cause;
  });
  if (options.watch) {
    const { deployEachSave } = await import('./watch.js');
    return deployEachSave(
      args.filter((arg) => arg !== '--watch'),
      options.values ?? [],
    );
  }
  // Variables such as HELM_KUBEAPISERVER would win over the context.
  for (const name of Object.keys(process.env)) if (name.startsWith('HELM_KUBE')) delete process.env[name];
  if (process.env['TRISTATE_MIRROR']?.match(/[^/]$/)) process.env['TRISTATE_MIRROR'] += '/';
  const shell = new Shell(options.dryRun === true);
  const cluster = (options.minikube ? minikubeCluster : kindCluster)(shell, options.cluster);
  mkdirSync(cluster.folder, { recursive: true });
  process.once('SIGINT', () => {
    shell.progress.line(
      '\nInterrupted. Kubernetes continues a replacement that has begun. Deploy again to finish the rest.',
    );
    process.kill(process.pid, 'SIGINT');
  });
  await alone(
    () => deploy(shell, cluster, options, given),
    `deploy to ${cluster.context}`,
    () => shell.progress.line(`… waiting for another deploy to ${cluster.name}`),
  );
}

async function deploy(shell: Shell, cluster: Cluster, options: DeployOptions, given: Mapping): Promise<void> {
  const release = new HelmRelease(shell, cluster.context);
  const service = options.canary ?? options.promote ?? options.rollback;
  const deliversTree = options.promote === undefined && options.rollback === undefined;
  // The compiler works while the tools read the cluster. Its error is thrown below.
  const compiled = deliversTree
    ? shell.run('compile', [process.execPath, 'bootstrap/build.mjs', '--paced'])
    : undefined;
  compiled?.catch(() => undefined);

  const isRunning = (await startCluster(shell, cluster, options, given)) && (await release.reachCluster());
  if (isRunning) await release.unlock();
  if (isRunning && options.deleteData) {
    await compiled;
    await deleteShop(shell, cluster, options, given);
  }
  const found = isRunning && !options.deleteData ? await release.readValues() : undefined;
  if (service !== undefined && found === undefined)
    shell.refuse(
      `No shop runs in the ${cluster.tool} cluster ${cluster.name}. Deploy the whole shop first, or choose its cluster with --minikube or --cluster.`,
    );
  if (options.small && found && !isSmall(found))
    shell.refuse(
      '--small would remove PostgreSQL servers that hold data. Choose another --cluster, or add --delete-data.',
    );
  const installed = found ?? {};
  const values = mergeValues(installed, given);
  checkRequest(service, given, values);
  const mirrored = await mirroredImages(isRunning ? cluster : undefined, values);
  const { url, exposed } = await planAddress(cluster, values);

  const upgradeTo = async (tags: Tags): Promise<Words> => {
    const change = {
      ...mirrored,
      ...exposed,
      ...(await changeOf(options, found && release, installed, values, tags)),
    };
    return release.upgradeCommand([...helmOptions(options), ...asHelmOptions(change, given, cluster.folder)]);
  };
  const preview = isRunning
    ? await previewUpgrade(shell, release, await upgradeTo(pendingTags()), found !== undefined)
    : undefined;

  await compiled;
  const image = deliversTree ? await TreeImage.pack(shell, cluster) : undefined;
  const tags = image?.tags ?? pendingTags();
  await image?.loadIntoNodes(values);
  if (preview !== undefined && !shell.isDryRun) {
    const manifest = fillInTags(preview.manifest, tags);
    if (loopbackProxies(process.env).length > 0) await pullForNodes(shell, cluster, manifest);
    await rollOut(shell, release, { ...preview, manifest }, cluster.folder);
  }
  await applyChart(shell, release, await upgradeTo(tags), preview?.hook);
  const warnings = listWarnings(preview?.notes ?? '');
  if (shell.isDryRun) return warnings.forEach((warning) => shell.progress.line(warning));

  const versions = describeVersions(installed, await finishRollout(shell, release, image?.tags));
  if (
    options.canary &&
    Object.values(valueAt(installed, 'image.programTags') ?? {}).includes(
      tagOfService(values, options.canary, tags),
    )
  )
    versions.push("The canary's image is the shop's image, because the code has not changed.");
  await image?.loadIntoDocker();
  const address = await confirmShop(shell, cluster.context, url);
  const summary = `The shop is running on ${cluster.tool}, after ${shell.progress.elapsed()}.`;
  const nextSteps = await listNextSteps(shell, cluster, options, values, address);
  shell.progress.line(['', summary, ...versions, ...warnings, '', ...nextSteps].join('\n'));
}

/** Checks the values first, so that a mistake in them does not cost the shop. */
async function deleteShop(
  shell: Shell,
  cluster: Cluster,
  options: DeployOptions,
  given: Mapping,
): Promise<void> {
  checkRequest(undefined, given, given);
  await checkValues(shell, options);
  await new HelmRelease(shell, cluster.context).removeWithData();
  await cluster.removeKeptVolumes();
}

/** Returns the options that set the changed values, unless the user has given them. The programs' tags go into a file. */
function asHelmOptions(change: Mapping, given: Mapping, folder: string): Words {
  const entries = Object.entries(change).filter(
    ([path]) => path.startsWith('image.') || valueAt(given, path) === undefined,
  );
  const inFile = entries.filter(([path]) => path.startsWith('image.programTags'));
  const sets = entries
    .filter((entry) => !inFile.includes(entry))
    .flatMap(([path, value]) => ['--set', `${path}=${String(value)}`]);
  if (inFile.length === 0) return sets;
  const file = join(folder, 'tags.yaml');
  writeFileSync(file, stringify(inFile.map(([path, value]) => mappingOf(path, value)).reduce(overlay)));
  return ['--values', file, ...sets];
}

/** @param given the values of this call @param values the same, on top of the installed values */
function checkRequest(service: string | undefined, given: Mapping, values: Mapping): void {
  if (valueAt(given, 'image.tag'))
    throw new Failure('This command sets image.tag itself. To install another image, use `helm upgrade`.');
  if (valueAt(values, 'image.pullPolicy') === 'Always')
    throw new Failure('The image is in no registry, so add --set image.pullPolicy=IfNotPresent.');
  const added = Object.keys(servicesOf(values)).filter((name) => !isBuiltIn(name));
  const names = ['order', 'inventory', 'account', ...added];
  if (service !== undefined && !names.includes(service))
    throw new Failure(`${service} cannot have a canary. Choose one of ${names.join(', ')}.`);
}

/** Returns the values that the requested action changes. @param release undefined if it is not installed */
async function changeOf(
  options: DeployOptions,
  release: HelmRelease | undefined,
  installed: Mapping,
  values: Mapping,
  tags: Tags,
): Promise<Mapping> {
  if (options.canary !== undefined)
    return startCanary(installed, options.canary, tagOfService(values, options.canary, tags));
  if (options.promote !== undefined) return promote(installed, options.promote);
  const service = options.rollback;
  // The permission to leave customers behind applies to one run, and not to each later change of the stage.
  const evolve = valueAt(installed, 'evolve.enabled') === false ? { 'evolve.enabled': true } : {};
  if (service === undefined) return { ...replaceAll(installed, tags), ...evolve };
  if (
    !release ||
    canaryOf(servicesOf(installed)[service]) ||
    (await release.listCanaries()).includes(service)
  )
    return { [`services.${service}.canary`]: null };
  return undoPromotion(await release.readHistory(), service);
}

/** Waits until the cluster runs exactly what the release describes. Returns the release's values. */
async function finishRollout(shell: Shell, release: HelmRelease, tags: Tags | undefined): Promise<Mapping> {
  const values = (await release.readValues()) ?? {};
  const services = servicesOf(values);
  for (const name of await release.listCanaries())
    if (!canaryOf(services[name]) && !services[`${name}-canary`]) await release.removeCanary(name);
  const pods = await waitForPods(shell, release);
  if (tags === undefined) return values;
  const ofTree = [tags.tree, ...Object.values(tags.programs)];
  const count = pods.filter(({ images }) => ofTree.some((tag) => images.includes(`:${tag}`))).length;
  if (count === 0)
    throw new Failure('No pod runs the working tree: your values choose another image, or no replicas.');
  shell.progress.line(`✓ all ${pods.length} pods are ready, and ${count} of them run the working tree`);
  return values;
}
