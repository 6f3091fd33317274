import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { LocalShop, type LocalShopOptions } from './local-shop.js';
import { portsNeeded } from '../plan/plan.js';
import { findFreePorts } from '../system/ports.js';
import { shopValues } from '../servers/shop-values.js';
import { findFreePort } from '../../../tests/system/e2e/shop.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

describe('the port of a console or an inspector that does not listen yet', () => {
  let folder: string;
  afterEach(() => {
    jest.restoreAllMocks();
  });

  /** The first step fails, so no server starts. */
  function start(stage: number, port: number, consolePort: number): Promise<unknown> {
    folder = newTempFolder();
    const progress: LocalShopOptions['progress'] = {
      step: () => Promise.reject(new Error('the ports were accepted')),
      line: () => undefined,
      elapsed: () => '',
    };
    const shop = new LocalShop({ stage, port, stateFolder: join(folder, 'state'), progress });
    return shop.start(`http://localhost:${consolePort}`);
  }

  it('is given to no other process', async () => {
    const [port = 0] = await findFreePorts(1);
    const needed = portsNeeded(shopValues({ stage: 1 }).values);
    // This range suffices only with the port of the console.
    jest.replaceProperty(process, 'env', { ...process.env, TRISTATE_PORTS: `${port + 1}-${port + needed}` });
    await expect(start(1, port, port + 1)).rejects.toThrow(`there are not ${needed} free ports`);
  });

  it.each([1, 3])('is reserved for each inspected instance of stage %i', async (stage) => {
    const port = await findFreePort();
    const { values } = shopValues({ stage });
    const needed = portsNeeded(values);
    let first = port;
    while (Math.abs(first - port) < 100) first = await findFreePort();
    // This range has enough ports only if one inspector port is included.
    jest.replaceProperty(process, 'env', {
      ...process.env,
      TRISTATE_INSPECT: `monolith:${first}`,
      TRISTATE_PORTS: `${first}-${first + values.services.monolith.replicas + needed - 2}`,
    });
    await expect(start(stage, port, port + 9)).rejects.toThrow(`there are not ${needed} free ports`);
  });

  it.each([
    [20_002, 'port 20002, because the shop needs it'],
    [19_998, 'port 20000, because the shop needs it'],
    [20_009, 'port 20010, because the console needs it'],
  ])('is refused if the inspector ports from %i overlap another port', async (first, message) => {
    jest.replaceProperty(process, 'env', { ...process.env, TRISTATE_INSPECT: `monolith:${first}` });
    await expect(start(3, 20_000, 20_010)).rejects.toThrow(message);
  });

  it('is refused if another program listens on it', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const taken = (server.address() as AddressInfo).port;
    const port = await findFreePort();
    jest.replaceProperty(process, 'env', { ...process.env, TRISTATE_INSPECT: `monolith:${taken}` });
    try {
      await expect(start(1, port, port + 1)).rejects.toThrow(
        `The inspector cannot use port ${taken}. Choose`,
      );
    } finally {
      server.close();
    }
  });

  it('is refused among the ports of the instances', async () => {
    await expect(start(3, 20_000, 20_002)).rejects.toThrow('20000 to 20002. Choose a --console-port');
  });
});
