// The words that an experiment file can choose from. Both the schema and the types of the result use them.

/**
 * The deliberately faulty versions in examples/releases. An experiment can release no other faulty version, because an
 * experiment file is not allowed to name a program to execute.
 */
export const badVersions = ['failing', 'slow', 'wrong'] as const;

/**
 * The folders of examples/ whose values.yaml an experiment can add to its shop. The list is fixed, because a file from a
 * stranger must not be able to start a service of the user's own, which may have secrets and call other hosts.
 */
export const addableExamples = [
  'workshop/bonus',
  'workshop/delivery',
  'workshop/solutions/bonus-solved',
  'workshop/solutions/delivery-solved',
  'workshop/wrong-cures/bonus-wrong',
  'workshop/wrong-cures/delivery-wrong',
] as const;

export const leaseRules = ['monotonic', 'wall-clock'] as const;

export const dataContexts = ['account', 'inventory', 'order'] as const;
