import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { root } from '../chart/tools.js';

// The tests in containers run the whole shop with these variables.
it('calls over REST, gRPC and the RPC do not follow the proxy variables', async () => {
  let connections = 0;
  const proxy = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const env = { http_proxy: url, https_proxy: url, grpc_proxy: url };
  try {
    const args = ['bootstrap/cli.mjs', 'lab', 'rpc', '--steps', '--json'];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root, env });
    expect(stdout).toContain('"grpc"');
    expect(connections).toBe(0);
  } finally {
    proxy.close();
  }
});
