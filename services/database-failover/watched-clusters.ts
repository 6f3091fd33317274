import {
  clusterOfMember,
  matchCluster,
  sharedCluster,
  shortClusterName,
} from '#contract/database/cluster-names.js';
import { Problem } from '#contract/errors/problem.js';
import type { WatchedCluster } from './new-database-failover.js';

/** The clusters of the database failover, and the choice of the one that a request means. */
export class WatchedClusters {
  constructor(readonly all: readonly WatchedCluster[]) {}

  /**
   * The named cluster, that of the member, or the only one.
   * @throws Problem `unknown-member`, or `validation-failed` if there are several and none is named
   */
  one(cluster: string | undefined, member?: string): WatchedCluster {
    const names = this.all.map(({ name }) => name);
    const [first] = this.all;
    const choices = `The clusters are ${names.map(shortClusterName).join(', ')}.`;
    if (cluster !== undefined) {
      const found = this.all.find(({ name }) => name === matchCluster(cluster, names));
      if (found !== undefined) return found;
      const known =
        first?.name === sharedCluster ? 'All databases share one cluster, which has no name.' : choices;
      throw new Problem('unknown-member', `The cluster ${cluster} does not exist. ${known}`);
    }
    if (first !== undefined && this.all.length === 1) return first;
    if (member === undefined)
      throw new Problem(
        'validation-failed',
        `Each database has a cluster of its own, so name one. ${choices}`,
      );
    const found = this.all.find(({ name }) => name === clusterOfMember(member));
    if (found !== undefined) return found;
    const servers = this.all.flatMap(({ operator }) => operator.show().members.map(({ name }) => name));
    throw new Problem('unknown-member', `${member} does not exist. The servers are ${servers.join(', ')}.`);
  }

  /** @throws Problem `unknown-member` */
  oneOrAll(cluster: string | undefined): readonly WatchedCluster[] {
    return cluster === undefined ? this.all : [this.one(cluster)];
  }
}
