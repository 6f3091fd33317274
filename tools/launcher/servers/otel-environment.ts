import { resolve } from 'node:path';

/** Variables that name a file. The services run in another folder than the user's shell. */
const namesFile = /_(CERTIFICATE|CLIENT_KEY)$/;

/** The OTEL_* variables of the user's shell, for the services. */
export function otelEnvironment(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env)
      .filter(([name, value]) => name.startsWith('OTEL_') && value !== '')
      .map(([name, value = '']) => [name, namesFile.test(name) ? resolve(value) : value]),
  );
}
