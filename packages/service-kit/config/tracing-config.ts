import { z } from 'zod';

const otlpProtocols = ['http/protobuf', 'http/json', 'grpc'] as const;

/** Where the spans of a process go. spans/sdk-tracer.ts and the exporters read the other OTEL_* variables. */
export interface TracingConfig {
  /** Complete address; over HTTP, with the path. */
  readonly url: string;
  readonly protocol: (typeof otlpProtocols)[number];
}

const endpointVariables = [
  'TRISTATE_OTLP_ENDPOINT',
  'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT',
  'OTEL_EXPORTER_OTLP_ENDPOINT',
] as const;
const protocolVariables = ['OTEL_EXPORTER_OTLP_TRACES_PROTOCOL', 'OTEL_EXPORTER_OTLP_PROTOCOL'] as const;

/**
 * Undefined if tracing is off. Of several variables for one setting the first counts, and an empty one is unset.
 *
 * @throws Error that names an invalid variable
 */
export function readTracingConfig(
  environment: Readonly<Record<string, string | undefined>>,
): TracingConfig | undefined {
  const read = (name: string | undefined): string => environment[name ?? '']?.trim() ?? '';
  const endpointVariable = endpointVariables.find(read);
  if (endpointVariable === undefined || read('OTEL_SDK_DISABLED').toLowerCase() === 'true') return undefined;

  const exporters = (read('OTEL_TRACES_EXPORTER').toLowerCase() || 'otlp').split(/\s*,\s*/);
  if (exporters.includes('none')) return undefined;
  if (!exporters.includes('otlp')) throw new Error('OTEL_TRACES_EXPORTER must be otlp or none');

  // Collectors behind the shop's own setting have always received JSON.
  const fallback = endpointVariable === 'TRISTATE_OTLP_ENDPOINT' ? 'http/json' : 'http/protobuf';
  const protocolVariable = protocolVariables.find(read);
  const asked = read(protocolVariable).toLowerCase() || fallback;
  const protocol = otlpProtocols.find((name) => name === asked);
  if (protocol === undefined)
    throw new Error(`${protocolVariable} must be one of ${otlpProtocols.join(', ')}`);

  const endpoint = read(endpointVariable);
  const url = endpoint.includes('://') ? endpoint : `http://${endpoint}`;
  if (!z.url({ protocol: /^https?$/ }).safeParse(url).success)
    throw new Error(`${endpointVariable} must be an address such as http://localhost:4318`);
  const { username, password, search } = new URL(url);
  const keepsQuery = protocol !== 'grpc' && endpointVariable === 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT';
  if (`${username}${password}${keepsQuery ? '' : search}` !== '')
    throw new Error(`${endpointVariable} takes neither a login nor a query: set OTEL_EXPORTER_OTLP_HEADERS`);
  // For gRPC without a scheme, OTEL_EXPORTER_OTLP_INSECURE decides about TLS.
  if (protocol === 'grpc') return { url: endpoint, protocol };
  if (endpointVariable === 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT') return { url, protocol };
  return { url: `${url.replace(/(\/v1\/traces)?\/?$/, '')}/v1/traces`, protocol };
}
