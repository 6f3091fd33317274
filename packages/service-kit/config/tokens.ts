/** Injection tokens. Only `FAILPOINTS` is needed: the others are aliases of classes. */
export const PROCESS_CONFIG = Symbol('PROCESS_CONFIG');
export const LOGGER = Symbol('LOGGER');
export const FAILPOINTS = Symbol('FAILPOINTS');
/** `ServiceClients` */
export const SERVICE_CLIENTS = Symbol('SERVICE_CLIENTS');
/** `ServiceServer`, or undefined if no service calls this process over gRPC or the RPC */
export const SERVICE_SERVER = Symbol('SERVICE_SERVER');
