import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createLogger } from '#service-kit/logging/logger.js';
import { introduce } from './peer-clients.js';
import { PeerSecret } from './peer-secret.js';
import { PeerServer } from './peer-server.js';

const logger = createLogger({ name: 'test', service: 'store', logLevel: 'silent' });
const introduction = { name: 'n2', memberId: '2', peerUrls: [], clientUrls: [], names: [] };
const reply = {
  name: 'n1',
  memberId: '1',
  clusterId: '',
  callerId: '',
  rejection: '',
  firstMembers: undefined,
};

describe('the port for other members', () => {
  const server = new PeerServer(() => Promise.resolve(reply), new PeerSecret('secret'), logger);
  let address = '';
  beforeAll(async () => {
    address = `127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
  });
  afterAll(() => server.close());

  it('accepts a member that knows the secret', async () => {
    expect(await introduce(address, introduction, new PeerSecret('secret'))).toMatchObject({ name: 'n1' });
  });

  it.each([undefined, 'another'])('refuses a caller with the secret %s', async (secret) => {
    await expect(introduce(address, introduction, new PeerSecret(secret))).rejects.toThrow(
      'the secret of the members is another one',
    );
  });
});
