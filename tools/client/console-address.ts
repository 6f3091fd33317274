import { codeSchema } from '#contract/console/session.js';
import { FrontDoorClient } from './front-door-client.js';

/**
 * Address of the console that opens an operator session, once and within ten minutes. The code is after `#`, so
 * that no log and no referrer contains it.
 * @param calledUrl the address that gets the token, if it differs from the one for browsers
 * @throws Failure if the console does not respond, or rejects the token
 */
export async function newConsoleAddress(
  consoleUrl: string,
  adminToken: string,
  calledUrl = consoleUrl,
): Promise<string> {
  const call = { method: 'POST', path: '/api/codes', token: adminToken };
  const failure = `Cannot get a code from the console at ${consoleUrl}`;
  const { code } = await new FrontDoorClient(calledUrl).request(call, codeSchema, failure);
  return `${consoleUrl}/#${code}`;
}
