import { expect, it } from '@jest/globals';
import { objectsOf, render } from './render.js';

it('lets the services reach each collector that the values name', () => {
  const extraEnv = [
    { name: 'OTEL_EXPORTER_OTLP_ENDPOINT', value: 'https://collector/otlp' },
    { name: 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT', value: 'http://collector:14318/v1/traces' },
  ];
  const rendered = render(
    undefined,
    'monitoring.otlpEndpoint="http://own:4318"',
    `extraEnv=${JSON.stringify(extraEnv)}`,
  );
  const rules = objectsOf(rendered).flatMap(({ spec }) => spec?.['egress'] ?? []);
  for (const port of [443, 4318, 14_318])
    expect(rules).toContainEqual({ ports: [{ protocol: 'TCP', port }] });
});
