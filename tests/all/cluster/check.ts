export type Tool = 'kind' | 'minikube';

/** Where the checks run. */
export interface Target {
  /** The tool that creates clusters. Undefined with `--context`. */
  readonly tool: Tool | undefined;
  /** The name of the kind cluster, if the checks may load images into its nodes, and pause and restart them. */
  readonly kindCluster: string | undefined;
}

interface Needs {
  /** The check does not use the release that the first check installs. */
  readonly installation: false;
  /** Without `--context`, the check creates a cluster of one node, as a user does. */
  readonly createsCluster?: true;
  /** `--repeat` applies to the check. */
  readonly isRepeatable?: true;
}

/** The function may return figures for the line of its result. */
export type Check = [name: string, check: () => Promise<string | void>, needs?: Needs];

export const skippedOnForeignNodes = 'skipped, because the cluster is not --disposable';
