import { expect, test } from '@jest/globals';
import { readTracingConfig } from './tracing-config.js';

const standard = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://collector:4318/' };

test.each<[Record<string, string>, string, string]>([
  [standard, 'http://collector:4318/v1/traces', 'http/protobuf'],
  [{ ...standard, TRISTATE_OTLP_ENDPOINT: '' }, 'http://collector:4318/v1/traces', 'http/protobuf'],
  [{ ...standard, TRISTATE_OTLP_ENDPOINT: 'own:4318/v1/traces' }, 'http://own:4318/v1/traces', 'http/json'],
  [{ ...standard, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://own/in' }, 'https://own/in', 'http/protobuf'],
  [{ ...standard, OTEL_EXPORTER_OTLP_PROTOCOL: 'gRPC' }, 'http://collector:4318/', 'grpc'],
])('%j sends spans to %s', (environment, url, protocol) => {
  expect(readTracingConfig(environment)).toEqual({ url, protocol });
});

test.each<Record<string, string>>([
  { OTEL_SERVICE_NAME: 'shop' },
  { ...standard, OTEL_SDK_DISABLED: 'TRUE' },
  { ...standard, OTEL_TRACES_EXPORTER: 'none' },
])('%j leaves tracing off', (environment) => {
  expect(readTracingConfig(environment)).toBeUndefined();
});

test.each([
  ['OTEL_EXPORTER_OTLP_ENDPOINT', 'ftp://collector'],
  ['OTEL_EXPORTER_OTLP_PROTOCOL', 'thrift'],
  ['OTEL_TRACES_EXPORTER', 'zipkin'],
])('%s=%s is refused by name', (name, value) => {
  expect(() => readTracingConfig({ ...standard, [name]: value })).toThrow(`${name} must be`);
});
