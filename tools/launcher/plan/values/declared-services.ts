import { existsSync, globSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

import type { Declarations } from '#contract/declarations.js';
import { isBuiltIn, serviceNames, type ServiceName } from '#contract/service-names.js';
import { hintFor } from '#input/hints.js';
import { repositoryRoot } from '../../repository.js';
import { canaryOf } from './canaries.js';
import type { ServiceValues, Values } from './values.js';
import type { Complaint } from './complaint.js';

type Services = Pick<Values, 'services'>;
type Entry = readonly [ServiceName, ServiceValues];

/** The built-in services, and then the added ones that have instances. */
export function servicesOf(values: Services): Entry[] {
  return [...serviceNames.map((name): Entry => [name, values.services[name]]), ...addedServices(values)];
}

/** The running services that the values add to the built-in ones. */
export function addedServices({ services }: Services): Entry[] {
  return Object.entries(services)
    .filter(([name, { replicas }]) => !isBuiltIn(name) && replicas > 0)
    .sort(([left], [right]) => (left < right ? -1 : 1));
}

/** The declarations that each process receives. _declarations.tpl has the same rule. */
export function declarationsOf(values: Services): Declarations {
  return Object.fromEntries(
    servicesOf(values).map(
      ([name, { routes, calls, participant, orderBranch, orderBranchPosition, timeoutMs }]) => [
        name,
        { routes, calls, participant, orderBranch, orderBranchPosition, timeoutMs },
      ],
    ),
  );
}

/** File that Node runs. The build writes this file for each folder with a main.ts. */
export function programOf(service: ServiceName, { services }: Services): string {
  return fileOfProgram(services[service]?.program || service);
}

/** Returns the JavaScript file that Node runs for the chart value `services.NAME.program`. */
export function fileOfProgram(program: string): string {
  if (isJavaScriptFile(program)) return resolve(repositoryRoot, program);
  return join(repositoryRoot, 'dist/bundle/services', basename(program), 'main.js');
}

/** Returns the folder of the nearest package.json above a JavaScript file. Undefined for the other programs. */
export function projectOfProgram(program: string): string | undefined {
  if (!isJavaScriptFile(program)) return undefined;
  const file = fileOfProgram(program);
  for (let folder = dirname(file); folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'package.json'))) return folder;
  return dirname(file);
}

function isJavaScriptFile(program: string): boolean {
  return /\.[cm]?js$/.test(program);
}

export function missingPrograms(values: Services): string[] {
  const named = servicesOf(values)
    .filter(([, { replicas }]) => replicas > 0)
    .flatMap(([name, service]) => [
      { key: `services.${name}.program`, program: service.program },
      { key: `services.${name}.canary.program`, program: canaryOf(service)?.program },
    ]);
  return named.flatMap(({ key, program }) => {
    const defect = program ? findDefectOfProgram(program) : undefined;
    return defect === undefined ? [] : `${key} is ${program}, but ${defect}`;
  });
}

function findDefectOfProgram(program: string): string | undefined {
  const file = fileOfProgram(program);
  if (isJavaScriptFile(program))
    return existsSync(file) ? undefined : `${file} does not exist: build your project, or correct the path`;
  // The file that Node runs depends only on the last segment, so the compiled folder must exist too.
  const built = join(repositoryRoot, 'dist');
  if (existsSync(file) && existsSync(join(built, program, 'main.js'))) return undefined;
  const [other] = globSync(`{services,examples}/**/${basename(program)}/main.js`, { cwd: built });
  const fix =
    other === undefined || dirname(other) === program
      ? 'name a folder with a main.ts, or a JavaScript file'
      : `did you mean ${dirname(other)}?`;
  return `${join(repositoryRoot, program, 'main.ts')} does not exist: ${fix}`;
}

export function servicesWithoutProgram(values: Services): ReturnType<typeof addedServices> {
  return addedServices(values).filter(([name]) => !existsSync(programOf(name, values)));
}

/** The added services for which this topology has no coordinator, or no nginx. */
export function servicesWithoutPlace(values: Values): ServiceName[] {
  const hasCoordinator = values.services.coordinator.replicas > 0;
  return addedServices(values)
    .filter(([, { participant }]) => !values.frontDoor.enabled || (participant === true && !hasCoordinator))
    .map(([name]) => name);
}

/** Declarations that contradict each other, each with its fix. _declarations.tpl has the same checks. */
export function ofDeclarations(values: Values): Complaint[] {
  return [
    ...unknownCallees(values),
    ...sharedRoutes(values),
    ...addedServices(values).flatMap((entry) => ofAddedService(entry, values)),
  ];
}

function unknownCallees({ services }: Services): Complaint[] {
  const names = Object.keys(services).sort();
  return Object.entries(services).flatMap(([name, { calls = [] }]) =>
    calls
      .filter((callee) => !names.includes(callee))
      .map((callee) => ({
        en: `services.${name}.calls names ${callee}, which is not a service: ${hintFor(callee, names)}`,
        zh: `services.${name}.calls 中的 ${callee} 不是服务：请从 ${names.join('、')} 中选择`,
      })),
  );
}

function sharedRoutes(values: Services): Complaint[] {
  const all = servicesOf(values).flatMap(([name, { routes = [] }]) =>
    routes.map((route) => ({ name, route })),
  );
  return all.flatMap(({ name, route }) => {
    const owner = all.find((other) => other.route === route)?.name;
    if (owner === name) return [];
    return {
      en: `services.${owner} and services.${name} both have the route ${route}: remove it from one of them`,
      zh: `services.${owner} 和 services.${name} 都有路由 ${route}：请从其中一个删除它`,
    };
  });
}

function ofAddedService(
  [name, { participant, orderBranch, database }]: Entry,
  { services }: Services,
): Complaint[] {
  const key = `services.${name}`;
  // Every table of services would seem to have an entry of this name.
  if (name in Object.prototype)
    return [
      {
        en: `${key} has a name that JavaScript reserves: choose another`,
        zh: `${key} 的名称是 JavaScript 的保留名称：请换一个`,
      },
    ];
  if (participant !== true)
    return orderBranch === undefined
      ? []
      : [
          {
            en: `${key} has an orderBranch: set ${key}.participant to true`,
            zh: `${key} 有 orderBranch：请把 ${key}.participant 设为 true`,
          },
        ];
  const found: Complaint[] = [];
  if (services.coordinator.replicas === 0)
    found.push({
      en: `${key} is a participant, which needs the coordinator: choose stage 10, or set ${key}.replicas to 0`,
      zh: `${key} 是参与者，需要协调者：请选择阶段 10，或把 ${key}.replicas 设为 0`,
    });
  if (database === undefined)
    return [
      ...found,
      {
        en: `${key} is a participant, which keeps its fence in PostgreSQL: set ${key}.database`,
        zh: `${key} 是参与者，它的栅栏保存在 PostgreSQL 中：请设置 ${key}.database`,
      },
    ];
  const [other] =
    Object.entries(services).find(([one, its]) => one !== name && its.database === database) ?? [];
  if (other !== undefined)
    found.push({
      en: `${key}.database is ${database}, like that of ${other}: a participant needs a database of its own`,
      zh: `${key}.database 是 ${database}，与 ${other} 的相同：参与者需要自己的数据库`,
    });
  return found;
}
