import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, it } from '@jest/globals';
import { limitConnectTime } from './limit-connect-time.js';

/** Accepts no connection. Linux completes the first ones, and ignores all others. */
const busyServer = `
const server = require('node:net').createServer();
server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
  require('node:fs').writeSync(1, String(server.address().port));
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
});`;

it('ends attempts to connect without a response, and no open connection', async () => {
  const endLimit = limitConnectTime(200);
  const server = spawn(process.execPath, ['--eval', busyServer], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [port] = (await once(server.stdout, 'data')) as [Buffer];
    const sockets: Socket[] = [];
    const outcomes: string[] = [];
    // One after the other, because macOS can reset a half-open connection to make room for the next.
    while (sockets.length < 8 && outcomes.every((outcome) => outcome === 'open')) {
      const socket = connect(Number(port.toString()), '127.0.0.1');
      sockets.push(socket);
      outcomes.push(
        await once(socket, 'connect').then(
          () => 'open',
          (error: Error) => error.message,
        ),
      );
    }
    expect(new Set(outcomes)).toEqual(new Set(['open', 'No response to the connection']));
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual(outcomes.map((outcome) => outcome !== 'open'));
    for (const socket of sockets) socket.destroy();
  } finally {
    server.kill('SIGKILL');
    endLimit();
  }
});
