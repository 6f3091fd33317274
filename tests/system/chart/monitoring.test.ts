import { expect, it } from '@jest/globals';
import { renderMonitoring } from './monitoring.js';

const values = { services: { inventory: { canary: { image: 'new' } } } };
const shops = ['tristate', 'tristate-with-a-name-that-gets-shortened'].map((name) =>
  renderMonitoring(name, values),
);

const jobsOf = ({ objects }) =>
  objects
    .filter(
      ({ kind, spec }) => kind === 'Service' && spec.clusterIP === 'None' && spec.ports[0].port === 8080,
    )
    .map(({ metadata }) => metadata.name);

it.each([0, 1])('each metric of dashboard %i selects all jobs of its shop, and no other job', (index) => {
  const metrics = [
    ...shops[index].queries.join('\n').matchAll(/\b(?!histogram_quantile)(?:up|\w+_\w+)\b(\{.*?\})?/g),
  ];
  expect(metrics.length).toBeGreaterThan(20);
  expect(jobsOf(shops[index])).toContainEqual(expect.stringMatching(/inventory-canary$/));
  for (const [metric] of metrics) {
    const selected = /namespace="shop", job=~"(.+?)"/.exec(metric)?.[1];
    const jobs = shops.flatMap(jobsOf).filter((job) => new RegExp(`^(${selected})$`).test(job));
    expect([metric, jobs]).toEqual([metric, jobsOf(shops[index])]);
  }
});

it('the dashboards of two shops do not replace each other in Grafana', () => {
  expect(new Set(shops.flatMap(({ file, dashboard }) => [file, dashboard.uid, dashboard.title])).size).toBe(
    6,
  );
});
