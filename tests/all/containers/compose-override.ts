import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { root } from '../../system/chart/tools.js';

/** A closed port in each container: whatever follows the variables fails. */
const proxy = 'http://127.0.0.1:9';

/**
 * Writes what the test adds to docker-compose.yml: the context of the build, and the variables that Docker gives
 * to each container behind a proxy.
 * @returns the path of the file
 */
export function writeOverride(folder: string, context: string): string {
  const text = readFileSync(path.join(root, 'docker-compose.yml'), 'utf8');
  const { services } = parse(text, { merge: true }) as { services: Record<string, { build?: unknown }> };
  const environment = { http_proxy: proxy, https_proxy: proxy, HTTP_PROXY: proxy, HTTPS_PROXY: proxy };
  const additions = Object.entries(services).map(
    ([name, { build }]) =>
      [name, { environment, ...(build !== undefined && { build: { context, network: 'host' } }) }] as const,
  );
  const file = path.join(folder, 'override.yml');
  writeFileSync(file, JSON.stringify({ services: Object.fromEntries(additions) }));
  return file;
}
