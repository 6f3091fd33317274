import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { currentName, formerNameNotice, formerNames } from '#contract/former-names.js';

type Environment = Record<string, string | undefined>;

/** The logger needs the configuration, so it does not exist yet. */
function notify(former: string, current: string): void {
  process.stderr.write(`${formerNameNotice(former, current)}\n`);
}

/** Variables that contain names of services, with the places of these names. Host names stay as they are. */
const serviceNamesIn = {
  TRISTATE_SERVICE: /^.+$/g,
  TRISTATE_PEERS: /(?<=^|;)[a-z]+(?==)/g,
  TRISTATE_FRONT_DOOR_UPSTREAMS: /(?<=^|;)[a-z]+(?==)/g,
  TRISTATE_TOPOLOGY: /(?<="service":\s*")[a-z]+(?=")/g,
};

/**
 * Translates the environment of an earlier release. A former variable wins over its successor: the chart and Compose set
 * the current names themselves, so the former one is what the user has added.
 */
export function withCurrentVariables(given: Environment): Environment {
  const environment = { ...given };
  for (const [former, current] of Object.entries(formerNames.variable)) {
    if (given[former] === undefined) continue;
    notify(former, current);
    environment[current] = given[former];
  }
  for (const [variable, places] of Object.entries(serviceNamesIn)) {
    const text = given[variable];
    if (text !== undefined) environment[variable] = text.replace(places, currentService);
  }
  const passwordFile = given['TRISTATE_DATABASE_PASSWORD_FILE'];
  if (passwordFile !== undefined && environment['TRISTATE_SERVICE'] === 'database-failover')
    environment['TRISTATE_DATABASE_PASSWORD_FILE'] = findSecretFile(passwordFile, 'failover.password');
  return environment;
}

function currentService(name: string): string {
  const current = currentName('process', name);
  if (current !== name) notify(name, current);
  return current;
}

/** The file at `path`, or else the one that the chart mounts beside it under the former name of the Secret's `key`. */
export function findSecretFile(path: string, key: string): string {
  const [former] = Object.entries(formerNames.secret).find(([, current]) => current === key) ?? [];
  if (former === undefined || existsSync(path)) return path;
  const beside = join(dirname(path), former);
  if (!existsSync(beside)) return path;
  notify(former, key);
  return beside;
}

/** Renames the services in the content of callers.json. */
export function withCurrentCallers(callers: unknown): unknown {
  if (typeof callers !== 'object' || callers === null || Array.isArray(callers)) return callers;
  return Object.fromEntries(
    Object.entries(callers).map(([name, hash]: [string, unknown]) => {
      const current = currentService(name);
      return [current, (callers as Record<string, unknown>)[current] ?? hash];
    }),
  );
}
