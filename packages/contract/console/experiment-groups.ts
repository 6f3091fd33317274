/** The titles of the groups of shipped experiments, in the order of their list. */
export const experimentGroups = {
  balancing: 'Balancing',
  retries: 'Retries and hedging',
  failures: 'Failures',
  releases: 'Releases',
  stages: 'What each stage gains',
};
export type ExperimentGroup = keyof typeof experimentGroups;
