import {
  clusterOfDatabase,
  clusterOfMember,
  groupByCluster,
  memberName,
  serverName,
  sharedCluster,
} from './cluster-names.js';

describe('the names of clusters', () => {
  it('gives the servers of the shared cluster no prefix', () => {
    expect([serverName(sharedCluster), memberName(sharedCluster, 2)]).toEqual(['postgres', 'postgres-2']);
  });

  it.each(['', 'account', 'shop_order_1', 'postgres_1', 'my_postgres'])(
    'finds the cluster of "%s" by the names of its servers',
    (database) => {
      const cluster = clusterOfDatabase(database);
      expect([serverName(cluster), memberName(cluster, 1)].map(clusterOfMember)).toEqual([cluster, cluster]);
    },
  );

  it('groups members by their cluster', () => {
    const [first, other, second] = ['orders-postgres-1', 'account-postgres-1', 'orders-postgres-2'].map(
      (name) => ({ name }),
    );
    expect([...groupByCluster([first, other, second])]).toEqual([
      ['orders', [first, second]],
      ['account', [other]],
    ]);
  });
});
