import { createHash, randomBytes } from 'node:crypto';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { stringify } from 'yaml';
import { planShop, portsNeeded } from '#launcher/plan/plan.js';
import { chartFolder } from '#launcher/repository.js';
import { chooseValues, listStages, type Values } from '#launcher/plan/topology.js';
import { servicesOf } from '#launcher/plan/values/declared-services.js';
import { readOwnValues } from '#launcher/plan/values/own-values.js';
import { readSchema } from '#launcher/plan/values/schema.js';
import { jsonOption, printJson } from '../options.js';
import { publicKeyOf, signingKeyOf } from '#contract/key-files.js';

const kinds = ['keys', 'database'] as const;

interface SecretsChoice {
  readonly release: string;
  readonly namespace?: string;
  readonly only?: (typeof kinds)[number];
}

export function addSecrets(program: Command): void {
  program
    .command('secrets')
    .description('print the Secrets of a shop in Kubernetes, for tools that render the chart again and again')
    .option('--release <name>', 'release, which begins the names of the Secrets', kubernetesName, 'shop')
    .option('--namespace <name>', 'namespace of the Secrets (default: the one of kubectl)', kubernetesName)
    .addOption(new Option('--only <kind>', 'one of the two Secrets').choices(kinds))
    .option(
      '-f, --values <file>',
      'values of the release, if they add services or databases; repeatable',
      (file: string, earlier?: string[]) => [...(earlier ?? []), file],
    )
    .addOption(jsonOption())
    .addHelpText(
      'after',
      '\nEach call prints new random values. Create the Secrets once, before the release:\n\n' +
        '  npx tristate secrets --release shop | kubectl create --filename -\n\n' +
        'and set secrets.existingKeys to shop-keys, and secrets.existingDatabase to shop-database.\n' +
        'New database passwords are used without a restart:\n\n' +
        '  npx tristate secrets --release shop --only database | kubectl apply --filename -\n',
    )
    .action(printSecrets);
}

function kubernetesName(text: string): string {
  if (/^[a-z0-9]([a-z0-9-]{0,50}[a-z0-9])?$/.test(text)) return text;
  throw new InvalidArgumentError('Enter lower-case letters, digits and hyphens.');
}

interface SecretsOptions extends SecretsChoice {
  readonly values?: readonly string[];
  readonly json?: true;
}

async function printSecrets({ json, values = [], ...choice }: SecretsOptions): Promise<void> {
  const own = await readOwnValues({ values }, readSchema(chartFolder));
  const secrets = newSecrets(choice, chooseValues(chartFolder, { own }).values);
  if (json) printJson({ apiVersion: 'v1', kind: 'List', items: secrets });
  else process.stdout.write(secrets.map((secret) => stringify(secret)).join('---\n'));
}

/** The Secrets as objects of Kubernetes, with new random values. */
export function newSecrets(
  { release, namespace, only }: SecretsChoice,
  values: Values = chooseValues(chartFolder, {}).values,
) {
  const contents = { keys: newKeys, database: newPasswords };
  return kinds
    .filter((kind) => only === undefined || only === kind)
    .map((kind) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: `${release}-${kind}`, ...(namespace !== undefined && { namespace }) },
      type: 'Opaque',
      stringData: contents[kind](values),
    }));
}

function newSecret(): string {
  return randomBytes(32).toString('hex');
}

/** The keys by which processes, operators and customers identify themselves. */
function newKeys(values: Values): Record<string, string> {
  const serviceNames = servicesOf(values).map(([name]) => name);
  const serviceKeys = new Map([...serviceNames, 'front-door'].map((name) => [name, newSecret()]));
  const callers = serviceNames.map((name) => [
    name,
    createHash('sha256')
      .update(serviceKeys.get(name) ?? '')
      .digest('hex'),
  ]);
  const [tokenKey, adminToken] = [newSecret(), newSecret()];
  return {
    'token-key': tokenKey,
    'token-public-key': publicKeyOf(signingKeyOf(tokenKey)),
    'session-key': newSecret(),
    'admin-token': adminToken,
    'admin-token-hash': createHash('sha256').update(adminToken).digest('hex'),
    'redis-password': newSecret(),
    ...Object.fromEntries([...serviceKeys].map(([name, key]) => [`${name}.service-key`, key])),
    'callers.json': JSON.stringify(Object.fromEntries(callers)),
  };
}

/** The passwords of all stages, so that a change of the stage needs no new Secret. */
function newPasswords(ofRelease: Values): Record<string, string> {
  const databases = [...listStages(chartFolder), ofRelease].flatMap((values) => {
    const others = Array.from({ length: portsNeeded(values) }, (_, index) => index);
    return planShop(values, { frontDoor: 0, others }).databases;
  });
  const roles = new Set(['postgres', 'replicator', 'failover', ...databases]);
  return Object.fromEntries([...roles].sort().map((role) => [`${role}.password`, newSecret()]));
}
