import { codeSchema } from '#contract/console/session.js';
import { FrontDoorClient } from './front-door-client.js';

/**
 * Address of the console that opens an operator session, once and within ten minutes. The code is after `#`, so
 * that no log and no referrer contains it.
 * @throws Failure if the console does not respond, or rejects the token
 */
export async function newConsoleAddress(consoleUrl: string, adminToken: string): Promise<string> {
  const call = { method: 'POST', path: '/api/codes', token: adminToken };
  const failure = `Cannot get a code from the console at ${consoleUrl}`;
  const { code } = await new FrontDoorClient(consoleUrl).request(call, codeSchema, failure);
  return `${consoleUrl}/#${code}`;
}
