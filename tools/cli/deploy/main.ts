import { Failure } from '#client/failure.js';
import { isBuiltIn } from '#contract/service-names.js';
import { UnreadableFile } from '#input/text-file.js';
import { chartFolder } from '#launcher/repository.js';
import { canaryOf } from '#launcher/values/canaries.js';
import { mergeValues, valueAt, type Mapping } from '#launcher/values/mapping.js';
import { readOwnValues } from '#launcher/values/own-values.js';
import { readSchema } from '#launcher/values/schema.js';
import { checkTools } from './check-tools.js';
import { kindCluster, minikubeCluster, type Cluster } from './clusters.js';
import { confirmOrder } from './confirm-order.js';
import { chart, HelmRelease, releaseName } from './helm-release.js';
import { deliverImage, mirroredImages, unknownTag } from './image.js';
import { defaultCluster, helmOptions, readOptions, type DeployOptions } from './options.js';
import { Shell, type Words } from './shell.js';
import { describeVersions, promote, replaceAll, servicesOf, startCanary, undoPromotion } from './versions.js';
import { waitForPods } from './wait-for-pods.js';

/** `npm run deploy`: from the working tree to a confirmed order on kind or minikube. */
export async function main(args: readonly string[]): Promise<void> {
  const options = readOptions(args);
  const { values: given } = await readOwnValues(options, readSchema(chartFolder)).catch((cause: unknown) => {
    throw cause instanceof UnreadableFile ? new Failure(cause.message, { cause }) : cause;
  });
  // Variables such as HELM_KUBEAPISERVER would win over the context.
  for (const name of Object.keys(process.env)) if (name.startsWith('HELM_KUBE')) delete process.env[name];
  const shell = new Shell(options.dryRun === true);
  const cluster = (options.minikube ? minikubeCluster : kindCluster)(shell, options.cluster);
  const release = new HelmRelease(shell, cluster.context);
  const service = options.canary ?? options.promote ?? options.rollback;

  const isRunning = (await startCluster(shell, cluster, options)) && (await release.reachCluster());
  if (isRunning) await release.unlock();
  const found = isRunning ? await release.readValues() : undefined;
  if (service !== undefined && found === undefined)
    shell.refuse(
      `No shop runs in the ${cluster.tool} cluster ${cluster.name}. Deploy the whole shop first, or choose its cluster with --minikube or --cluster.`,
    );
  const installed = found ?? {};
  const values = mergeValues(installed, given);
  checkRequest(service, given, values);

  const mirrored = await mirroredImages(isRunning ? cluster : undefined, values);
  const upgradeTo = async (tag: string): Promise<Words> => {
    const change = await changeOf(options, found && release, installed, tag);
    const sets = Object.entries({ ...mirrored, ...change })
      .filter(([path]) => path.startsWith('image.') || valueAt(given, path) === undefined)
      .flatMap(([path, value]) => ['--set', `${path}=${String(value)}`]);
    return release.upgradeCommand([...helmOptions(options), ...sets]);
  };
  let tag = unknownTag;
  if (options.promote === undefined && options.rollback === undefined) {
    if (isRunning && !shell.isDryRun)
      await shell.progress.step('check the values', async () =>
        shell.read([...(await upgradeTo(tag)), '--dry-run=server']),
      );
    tag = await deliverImage(shell, cluster, values);
  }
  await shell.run('apply the chart', await upgradeTo(tag));
  if (shell.isDryRun) return;

  const versions = describeVersions(installed, await finishRollout(shell, release, tag));
  if (options.canary !== undefined && valueAt(installed, 'image.tag') === tag)
    versions.push("The canary's image is the shop's image, because the code has not changed.");
  const nextSteps = await listNextSteps(shell, cluster, options, values);
  await shell.progress.step('place an order', () => confirmOrder(cluster.context, shell.progress.line));
  const summary = `The shop is open on ${cluster.tool}, after ${shell.progress.elapsed()}.`;
  shell.progress.line(['', summary, ...versions, '', ...nextSteps].join('\n'));
}

/** Checks the tools, and starts or creates the cluster. Returns whether the cluster exists now. */
async function startCluster(shell: Shell, cluster: Cluster, options: DeployOptions): Promise<boolean> {
  const problems = await checkTools(shell, cluster.tool);
  const hasTools = problems.length === 0;
  if (!hasTools) shell.refuse(problems.join('\n'));
  if (hasTools && (await cluster.exists())) {
    await cluster.resume();
    return true;
  }
  if (options.canary ?? options.promote ?? options.rollback) return false;
  // Finds bad values before the cluster is created. The version is the oldest that the chart accepts.
  if (hasTools)
    await shell.read([
      'helm',
      'template',
      releaseName,
      chart,
      '--kube-version',
      '1.30.0',
      ...helmOptions(options),
    ]);
  await shell.run('create the cluster', cluster.createCommand);
  return !shell.isDryRun;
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
  tag: string,
): Promise<Mapping> {
  if (options.canary !== undefined) return startCanary(installed, options.canary, tag);
  if (options.promote !== undefined) return promote(installed, options.promote);
  const service = options.rollback;
  if (service === undefined) return replaceAll(installed, tag);
  if (
    !release ||
    canaryOf(servicesOf(installed)[service]) ||
    (await release.listCanaries()).includes(service)
  )
    return { [`services.${service}.canary`]: null };
  return undoPromotion(await release.readHistory(), service);
}

/** Waits until the cluster runs exactly what the release describes. Returns the release's values. */
async function finishRollout(shell: Shell, release: HelmRelease, tag: string): Promise<Mapping> {
  const values = (await release.readValues()) ?? {};
  const services = servicesOf(values);
  for (const name of await release.listCanaries())
    if (!canaryOf(services[name]) && !services[`${name}-canary`]) await release.removeCanary(name);
  const pods = await waitForPods(shell, release);
  if (tag === unknownTag) return values;
  const count = pods.filter(({ images }) => images.includes(`:${tag}`)).length;
  if (count === 0) throw new Failure(`No pod runs ${tag}: your values choose another image, or no replicas.`);
  shell.progress.line(`✓ all ${pods.length} pods are ready, ${count} of them with ${tag}`);
  return values;
}

async function listNextSteps(
  shell: Shell,
  { name, context }: Cluster,
  { minikube, canary }: DeployOptions,
  values: Mapping,
): Promise<string[]> {
  const deploy = `npm run deploy --${minikube ? ' --minikube' : ''}${name === defaultCluster ? '' : ` --cluster ${name}`}`;
  const isCurrent = (await shell.tryRead(['kubectl', 'config', 'current-context']))?.trim() === context;
  const hasConsole = valueAt(values, 'console.enabled') !== false;
  return [
    ...(canary
      ? [
          'Promote or remove the canary:',
          `  ${deploy} --promote ${canary}`,
          `  ${deploy} --rollback ${canary}`,
        ]
      : []),
    hasConsole ? 'Open the web console:' : 'Place an order:',
    ...(isCurrent ? [] : [`  kubectl config use-context ${context}`]),
    `  npx tristate --kube ${releaseName}/${releaseName} ${hasConsole ? 'console' : 'order'}`,
  ];
}
