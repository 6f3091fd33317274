import { isMapping } from '#launcher/plan/values/mapping.js';
import { tristate, type TestShop } from '../e2e/shop.js';

/** Commands that every release has. */
const commands = [
  'status',
  'members',
  'verify',
  'order',
  'order --explain',
  'database',
  'balance show',
  'settings get',
  'fault list',
];

const load = 'load --rate 5 --duration 1';
const withoutShop = ['stages', 'fault points', 'lab heartbeat'];

const routes = [
  '/api/products',
  ...[
    'balancing',
    'database',
    'faults',
    'faults/points',
    'invariants',
    'members',
    'settings',
    'topology',
  ].map((name) => `/control/${name}`),
];

/** The names that only a running shop shows: fields in the output of commands and routes, and the metrics of all processes. */
export async function readLiveSurface(shop: TestShop, program?: string, withLoad = true): Promise<string[]> {
  const names: string[] = [];
  for (const command of [...commands, ...(withLoad ? [load] : []), ...withoutShop]) {
    const { stdout, stderr } = await tristate(
      [
        ...command.split(' '),
        ...(withoutShop.includes(command) ? [] : ['--state', shop.stateFolder]),
        '--json',
      ],
      program,
    );
    if (stdout === '' || stdout.startsWith('{"error"'))
      throw new Error(`${command} failed: ${stdout}${stderr}`);
    names.push(...fieldsOf(JSON.parse(stdout)).map((field) => `json ${command} ${field}`));
  }
  for (const route of routes) {
    const headers = route.startsWith('/control') ? { authorization: `Bearer ${shop.adminToken}` } : {};
    const response = await fetch(shop.url + route, { headers });
    if (!response.ok) throw new Error(`${route} failed: ${await response.text()}`);
    names.push(...fieldsOf(await response.json()).map((field) => `json ${route} ${field}`));
  }
  const { processes } = await shop.status();
  for (const { port } of processes.filter(({ kind }) => kind === 'service' || kind === 'store')) {
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    names.push(...(text.match(/(?<=^# TYPE ).*/gm) ?? []).map((metric) => `metric ${metric}`));
  }
  return [...new Set(names)].sort();
}

/** Mappings whose keys depend on the run, such as the names of processes and errors. */
const keyedByData = /^(weights|errors|backEnds|backEndCounts|clients|kinds|schedule)$/;

function fieldsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(fieldsOf).map((field) => `[]${field}`);
  if (!isMapping(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    ['', ...(keyedByData.test(key) ? [] : fieldsOf(inner))].map((field) => `.${key}${field}`),
  );
}
