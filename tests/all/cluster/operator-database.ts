import path from 'node:path';
import { chartFolder } from '../../system/chart/tools.js';
import { waitUntil } from '../../system/e2e/wait-until.js';
import { helm, kubectl, namespace, run, tristate } from './commands.js';

const deadlineMs = 30_000;

/** Creates the Secrets from docs/reference/standard-engines.md, and the two Secrets that the CloudNativePG operator would create. */
const createSecrets = `
set -e
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
for role in account inventory orders coordinator; do
  kubectl create secret generic "shop-db-$role" --namespace ${namespace} --type kubernetes.io/basic-auth \
    --from-literal "username=$role" --from-literal "password=$(openssl rand -hex 32)"
done
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -keyout "$folder/tls.key" -out "$folder/tls.crt" -subj /CN=shop-db \
  -addext subjectAltName=DNS:shop-db-rw,DNS:shop-db-ro
kubectl create secret tls shop-db-server --namespace ${namespace} --cert "$folder/tls.crt" --key "$folder/tls.key"
kubectl create secret generic shop-db-ca --namespace ${namespace} --from-file "ca.crt=$folder/tls.crt"`;

/** The shop with a database that has the Services, Secrets and settings of CloudNativePG. */
export async function useOperatorDatabase(): Promise<string> {
  await run('bash', '-c', createSecrets);
  await kubectl('apply', '--filename', 'tests/all/cluster/operator-database.yaml');
  const values = path.join(chartFolder, 'ci/cloudnativepg-values.yaml');
  await helm('install', 'shop', chartFolder, '--values', values, '--wait', '--timeout', '10m');
  await tristate('order', '--protocol', '2pc');
  await tristate('verify');
  const reads = `SELECT count(*) FROM pg_stat_activity WHERE usename = 'inventory'`;
  const connections = [
    'psql',
    '--host',
    '/tmp',
    '--username',
    'postgres',
    '--tuples-only',
    '--command',
    reads,
  ];
  try {
    // The replica can be ready later than the shop.
    const count = await waitUntil('a connection for reads to the replica', deadlineMs, async () => {
      const connected = Number(await kubectl('exec', 'shop-db-1', '--', ...connections));
      return connected > 0 ? connected : undefined;
    });
    return `the replica has ${count} connections for reads`;
  } finally {
    await helm('uninstall', 'shop', '--wait');
  }
}
