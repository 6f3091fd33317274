/** Injection token of `Failpoints`, which is an interface. Every other part is injected by its class. */
export const FAILPOINTS = Symbol('FAILPOINTS');

// Former names of four classes, for services that still inject by them.
export { ServiceClients as SERVICE_CLIENTS } from '../calls/service-clients.js';
export { ServiceServer as SERVICE_SERVER } from '../calls/service-server.js';
export { Logger as LOGGER } from '../logging/logger.js';
export { ProcessConfig as PROCESS_CONFIG } from './process-config.js';
