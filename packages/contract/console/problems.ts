/** Errors of the console itself, with HTTP status and title. Errors of the shop keep their own codes. */
export const consoleProblems = {
  'session-required': { http: 401, title: 'This needs a session of the console' },
  'operator-required': { http: 403, title: 'This needs an operator session' },
  'wrong-code': { http: 401, title: 'The code is wrong, was used before, or has expired' },
  'too-many-codes': { http: 429, title: 'Too many wrong codes: wait a minute' },
  'foreign-host': { http: 421, title: 'The console does not answer under this host name' },
  'foreign-origin': { http: 403, title: 'Another site may not call the console' },
  'validation-failed': { http: 400, title: 'A field is missing or invalid' },
  'too-large': { http: 413, title: 'The request is too large' },
  'not-found': { http: 404, title: 'Not found' },
  'unknown-order': { http: 404, title: 'The shop has no events of this order' },
  'run-in-progress': { http: 409, title: 'A lab, load test or experiment runs: stop it first' },
  'switch-in-progress': { http: 409, title: 'The stage already changes: wait until the shop is ready' },
  'unknown-run': { http: 404, title: 'The run does not exist' },
  'unknown-process': { http: 404, title: 'The shop has no process of this name' },
  'not-here': { http: 409, title: 'This is not possible where this shop runs' },
  'shop-unavailable': { http: 503, title: 'The shop does not respond' },
  internal: { http: 500, title: 'The console failed: its log has the cause' },
} as const satisfies Readonly<Record<string, { readonly http: number; readonly title: string }>>;

export type ConsoleProblemCode = keyof typeof consoleProblems;
