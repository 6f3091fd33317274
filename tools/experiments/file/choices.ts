// The words that an experiment file can choose from. Both the schema and the types of the result use them.

/**
 * The deliberately faulty versions in examples/releases. An experiment can release no other faulty version, because an
 * experiment file is not allowed to name a program to execute.
 */
export const badVersions = ['failing', 'slow', 'wrong'] as const;

export const leaseRules = ['monotonic', 'wall-clock'] as const;

export const dataContexts = ['account', 'inventory', 'order'] as const;
