/**
 * Creates the secrets of docker-compose.yml at the first start, and ends. `all` contains all of them. Each
 * other folder is a volume with the secrets of one service.
 *
 * main.js FOLDER order=orders control-plane= record
 *
 * `order=orders` is a service with its database role, `control-plane=` a service without one. `record` is an
 * empty volume that belongs to the user of the services, or to PostgreSQL's user if its name begins with `postgres`.
 */
import { createHash, randomBytes } from 'node:crypto';
import { chownSync, chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyFiles, keyFilesOf, publicKeyOf, signingKeyOf, type KeyFile } from '#contract/key-files.js';

/** Users of the servers in the official images. */
const nodeUser = 1000;
const serverUser = 999;
const userOf = (name: string): number => (/^(postgres|redis)/.test(name) ? serverUser : nodeUser);

/** Components that are not services of the shop. They call no service in its own name. */
const outsiders = ['postgres', 'redis', 'front-door', 'console', 'store'];

const [root = '', ...components] = process.argv.slice(2);
for (const volume of components.filter((component) => !component.includes('=')))
  chownSync(join(root, volume), userOf(volume), userOf(volume));
const roles = new Map(
  components
    .filter((component) => component.includes('='))
    .map((component): [string, string] => {
      const [name = '', role = ''] = component.split('=');
      return [name, role];
    }),
);
const services = [...roles.keys()].filter((name) => !outsiders.includes(name));

function secret(name: string): string {
  const path = join(root, 'all', name);
  if (!existsSync(path)) writeFileSync(path, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600 });
  return readFileSync(path, 'utf8').trim();
}

function put(component: string, file: string, text: string): void {
  const user = userOf(component);
  const path = join(root, component, file);
  const folder = join(path, '..');
  mkdirSync(folder, { recursive: true });
  chownSync(folder, user, user);
  writeFileSync(path, `${text}\n`);
  chmodSync(path, 0o400);
  chownSync(path, user, user);
}

function keyText(name: KeyFile): string {
  if (name === 'token-public-key') return publicKeyOf(signingKeyOf(secret('token-key')));
  if (name === 'admin-token-hash') return createHash('sha256').update(secret('admin-token')).digest('hex');
  return secret(name);
}

// Volumes that have only `token-key` keep sharing it, so that their tokens and sessions stay valid.
if (!existsSync(join(root, 'all', 'token-key'))) secret('session-key');
const layout = existsSync(join(root, 'all', 'session-key')) ? 'separate' : 'shared';
const callers = Object.fromEntries(
  services.map((service) => [
    service,
    createHash('sha256')
      .update(secret(`${service}.service-key`))
      .digest('hex'),
  ]),
);
for (const [component, role] of roles) {
  if (component === 'redis' || component === 'inventory')
    put(component, 'redis/password', secret('redis-password'));
  if (component === 'redis') continue;
  const isOutsider = outsiders.includes(component);
  const needed: KeyFile[] = isOutsider ? ['admin-token'] : keyFilesOf(component, layout);
  for (const name of keyFiles) {
    if (needed.includes(name)) put(component, `secrets/${name}`, keyText(name));
    else rmSync(join(root, component, 'secrets', name), { force: true });
  }
  if (component === 'postgres') {
    const logins = [...roles.values()].filter((name) => name !== '');
    for (const name of new Set(['postgres', 'replicator', ...logins]))
      put(component, `database/${name}.password`, secret(`${name}.password`));
    continue;
  }
  if (isOutsider) continue;
  put(component, 'secrets/service-key', secret(`${component}.service-key`));
  put(component, 'secrets/callers.json', JSON.stringify(callers));
  if (role !== '') put(component, 'database/password', secret(`${role}.password`));
}
