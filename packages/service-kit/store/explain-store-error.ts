import type { ServiceError } from '@grpc/grpc-js';

const causes: readonly (readonly [RegExp, string])[] = [
  [/authentication failed/, 'rejects the user or the password'],
  [/user name is empty/, 'requires a login: set TRISTATE_STORE_USER and TRISTATE_STORE_PASSWORD_FILE'],
  [/authentication is not enabled/, 'has no login, but a password is configured'],
  [/permission denied/, "does not let this user read and write the shop's keys"],
  [
    /alert (bad certificate|certificate required|unknown ca)/,
    'requires a client certificate that it trusts: set TRISTATE_STORE_CERT_FILE and TRISTATE_STORE_KEY_FILE',
  ],
  [
    /self.signed|unable to (verify|get)/,
    'has a certificate of an unknown authority: set TRISTATE_STORE_CA_FILE',
  ],
  [/altnames/, 'has a certificate for another host'],
  [
    /wrong version number|before secure TLS/,
    'does not answer with TLS, although its URL begins with https://',
  ],
  [/ECONNREFUSED|Name resolution/, 'cannot be reached'],
  [
    /No connection established|Connection dropped|ECONNRESET|EPIPE/,
    'does not accept the connection; it may require https:// or a client certificate',
  ],
  [/Deadline exceeded/i, 'does not respond in time'],
];

/** The cause of a failed request, as the rest of a sentence that begins with the store's address. */
export function explainStoreError({ details }: Pick<ServiceError, 'details'>): string {
  return causes.find(([pattern]) => pattern.test(details))?.[1] ?? `reports "${details}"`;
}
