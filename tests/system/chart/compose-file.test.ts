import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { root } from './tools.js';

const read = (file) => parse(readFileSync(path.join(root, file), 'utf8'), { merge: true });
const services = Object.entries(read('docker-compose.yml').services);

it('Prometheus scrapes each instance of a service under its own name', () => {
  const instances = services.filter(([, { environment }]) => environment?.TRISTATE_SERVICE !== undefined);
  const [{ targets }] = read('deploy/prometheus/prometheus.yml').scrape_configs[0].static_configs;
  expect(targets.sort()).toEqual(instances.map(([name]) => `${name}:8080`).sort());
});

it('containers can read the files of the repository where SELinux is enforced', () => {
  const mounts = services.flatMap(([, { volumes = [] }]) => volumes).filter((mount) => mount.startsWith('.'));
  expect(mounts.length).toBeGreaterThan(0);
  expect(mounts.filter((mount) => !mount.endsWith(':ro,z'))).toEqual([]);
});

it('Redis demands a password, which only inventory is told', () => {
  const told = services.filter(([, { environment }]) => environment?.TRISTATE_REDIS_PASSWORD_FILE);
  expect(told.map(([name]) => name)).toEqual(['inventory-1', 'inventory-2']);
  expect(Object.fromEntries(services).redis.entrypoint.join(' ')).toContain('--requirepass');
});
