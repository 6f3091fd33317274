/**
 * Code of a Node error, for example ENOENT; undefined for anything else. It does not use instanceof, because
 * Node's errors are from another realm under Jest.
 */
export function errorCode(error: unknown): unknown {
  return typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
}
