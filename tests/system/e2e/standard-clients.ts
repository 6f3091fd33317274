import { expect, it } from '@jest/globals';
import { ParticipantService } from '#generated/tristate/participant/v1/participant.js';
import { reflectionPaths } from '#service-kit/grpc/reflection.js';
import { callWithoutKey, reflect } from './reflection.js';
import { tristate } from './shop.js';
import { callEveryOperation, DocumentClient } from './document-client.js';

/** Ends with a broken invariant and a failover, so it runs after the other tests of a shop of stage 10. */
export function describeStandardClients(shop) {
  it('the shop describes its gRPC services without a key, at the ports in `status`, and still refuses their calls', async () => {
    const { stdout } = await tristate(['status', '--state', shop().stateFolder]);
    const portOf = (name) => new RegExp(`^${name} .*gRPC port (\\d+)`, 'm').exec(stdout)[1];
    const { path } = ParticipantService.exchange;
    const service = path.split('/')[1];
    for (const version of ['v1', 'v1alpha']) {
      const listed = await reflect(portOf('account-1'), 'list', '', version);
      expect(listed).toContain(service);
      expect(listed).not.toMatch(/coordinator|etcd/);
    }
    await expect(callWithoutKey(portOf('account-1'), reflectionPaths[0], Buffer.of(255))).rejects.toThrow(
      'no ServerReflectionRequest',
    );
    expect(await reflect(portOf('account-1'), 'describe', service)).toContain('BranchRequest');
    expect(await reflect(portOf('store-1'), 'list')).toContain('etcdserverpb.KV');
    await expect(callWithoutKey(portOf('account-1'), path)).rejects.toThrow('UNAUTHENTICATED');
  });

  it('the shop serves every operation of openapi.json, and each response fits its schema', async () => {
    const api = new DocumentClient(shop(), await (await fetch(`${shop().url}/api/openapi.json`)).json());
    await callEveryOperation(api);
    expect(api.mismatches).toEqual([]);
    expect([...api.withoutSuccess]).toEqual([]);
  });

  it('`status` and `store` list a process that is kept down', async () => {
    const run = (...args) => tristate([...args, '--state', shop().stateFolder]);
    await run('process', 'kill', 'store-3', '--for', '60s');
    const [status, store] = await Promise.all([run('status'), run('store')]);
    await run('process', 'heal', 'store-3');
    expect([status.exitCode, status.stdout]).toEqual([1, expect.stringMatching(/^Stage 10 .*down: store-3/)]);
    expect(store.stdout).toMatch(/^store-3 +silent/m);
  });
}
