type Entry = readonly [commands: number, reason: string];

const ownSteps = (test: string): string =>
  `No test takes them from the page yet. ${test} has steps of its own.`;
const likeTutorial = (name: string): string =>
  `The gate runs such commands from tutorials/${name}.md instead.`;
const ownFile = 'They need a file or an image that only the reader has.';
const gitPull = (test: string): string =>
  `They surround a \`git pull\`. ${test} builds the last release instead.`;
const foreground = 'It stays in the foreground, and uses the port and the data of the checkout.';
const lab: Entry = [1, 'No test takes it from the page yet. A lab undoes its changes to the shop.'];
const ofContainers = ownSteps('tests/all/containers');
const ofCluster = ownSteps('tests/all/cluster');

/** The commands of docs/guide that change a shop, but that no test runs from the page: their number, by page and heading. */
export const notRun: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  'compare-strategies.md': {
    'All six strategies with wrk and k6': [3, 'They need a cluster, with wrk and k6 beside it.'],
  },
  'installation.md': {
    'Install and start': [1, foreground],
    'Without root': [1, foreground],
  },
  'judge-a-release.md': {
    'Limits on outages': [1, 'Its limits of time would let the speed of the machine decide a test.'],
    'On one machine': [2, ownFile],
    'In Kubernetes': [3, likeTutorial('developer')],
  },
  'kubernetes.md': {
    'Run in Kubernetes or containers': [1, likeTutorial('developer')],
    'Commands in a cluster': [2, likeTutorial('developer')],
    'Remove the shop, or start afresh': [1, 'No test takes it from the page yet.'],
    'Upgrade with Helm alone': [1, ownFile],
    'Change the stage': [1, ofCluster],
    Containers: [4, ofContainers],
  },
  'labs.md': {
    'Run a lab': lab,
    commit: lab,
    cap: lab,
    failover: [2, 'No test takes them from the page yet.'],
    consistency: lab,
    base: lab,
    cache: lab,
    balancing: lab,
  },
  'machines.md': { 'Give each process a machine': [1, 'No test takes it from the page yet.'] },
  'send-load.md': {
    Capacity: [1, likeTutorial('load-tester')],
    'Load inside a cluster': [1, 'Its four pods and its rate need more than two cores.'],
  },
  'stages.md': {
    'What each stage solves and costs': [1, foreground],
  },
  'tracing.md': { 'Trace a request': [1, "It needs Jaeger's image, for which the tests have no stand-in."] },
  'upgrading.md': {
    'On one machine': [3, gitPull('e2e/on-demand/upgrade')],
    'In Kubernetes': [2, ownFile],
    'Under Compose': [2, gitPull('tests/all/containers/upgrade-check.ts')],
  },
};
