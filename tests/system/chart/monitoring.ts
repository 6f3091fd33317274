import { objectsOf, templateOf } from './render.js';

/** Renders the alerts and the dashboard of a release in the namespace `shop`. */
export function renderMonitoring(release = 'tristate', values = {}) {
  const monitoring = { prometheusRule: { enabled: true }, dashboards: { enabled: true } };
  const { status, output, errors } = templateOf(release, { ...values, monitoring }, '--namespace', 'shop');
  if (status !== 0) throw new Error(errors);
  const objects = objectsOf(output);
  const [[file, text]] = Object.entries(
    objects.find(({ metadata }) => metadata.name.endsWith('-dashboards')).data,
  );
  const dashboard = JSON.parse(text);
  const queries = dashboard.panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  const [{ rules }] = objects.find(({ kind }) => kind === 'PrometheusRule').spec.groups;
  return { objects, rules, file, dashboard, queries };
}
