/** The bytes do not follow the protocol, or exceed a limit. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** A remote call without a result. */
export class CallError extends Error {
  override readonly name = 'CallError';

  /** @param outcome `failure`: the method did not run. `timeout`: the method may have run, and its result is lost. */
  constructor(
    readonly outcome: 'failure' | 'timeout',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** An exception of Java, received from a remote method or to be thrown to its caller. */
export class JavaException extends Error {
  override readonly name = 'JavaException';

  /** @param className for example `java.rmi.NotBoundException` */
  constructor(
    readonly className: string,
    readonly detail: string | null,
    options?: ErrorOptions,
  ) {
    super(detail === null ? className : `${className}: ${detail}`, options);
  }
}
