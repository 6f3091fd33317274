import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { waitUntil } from '../e2e/wait-until.js';

/** A stand-in for `kubectl exec`. It runs the command after `--` on this machine, and relays its input and output. */
const fakeKubectl = `#!${process.execPath}
const { appendFileSync, existsSync } = require('node:fs');
if (existsSync(__dirname + '/no-pod')) {
  console.error('error: no pod is ready');
  process.exit(1);
}
const args = process.argv.slice(process.argv.indexOf('--') + 2);
const pod = require('node:child_process').spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
appendFileSync(__dirname + '/pods', pod.pid + '\\n');
process.stdin.on('error', () => process.exit(1)).pipe(pod.stdin).on('error', () => undefined);
pod.stdout.pipe(process.stdout);
pod.on('close', () => process.exit());`;

/** A command that opens a tunnel, prints its address, and runs until its standard input ends. */
const command = `
import { Kubectl } from '#kube/kubectl.js';
import { PodTunnel } from '#kube/pod-tunnel.js';
const options = { ...JSON.parse(process.argv[2]), onLost: () => console.log('lost') };
console.log(await PodTunnel.open(new Kubectl('shop'), 'gateway', Number(process.argv[1]), options));
process.stdin.resume();`;

let folder, echoServer, child, errors;
beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'tristate-tunnel-'));
  writeFileSync(path.join(folder, 'kubectl'), fakeKubectl, { mode: 0o755 });
  echoServer = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
  await once(echoServer.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => {
  child.kill('SIGKILL');
  echoServer.close();
  rmSync(folder, { recursive: true });
});

function startCommand(options = {}) {
  const args = ['--input-type=module', '--eval', command, String(echoServer.address().port)];
  child = spawn(process.execPath, [...args, JSON.stringify(options)], { env: { PATH: folder } });
  errors = '';
  child.stderr.on('data', (text) => (errors += text));
}

/** @returns the tunnel's port on this machine */
async function openTunnel(options = {}) {
  startCommand(options);
  const [address] = await once(child.stdout, 'data');
  return Number(new URL(String(address)).port);
}

const podIds = () => readFileSync(path.join(folder, 'pods'), 'utf8').trim().split('\n').map(Number);
const digest = (bytes) => createHash('sha256').update(bytes).digest('hex');

/** Sends a byte on an open connection, and waits for the echo. */
async function ping(socket) {
  socket.write('x');
  expect(String((await once(socket, 'data'))[0])).toBe('x');
}

/** Sends the bytes on a new connection. @returns the echo */
async function echo(port, bytes) {
  const socket = connect(port, '127.0.0.1');
  let received = 0;
  socket.on('data', ({ length }) => (received += length) === bytes.length && socket.end());
  socket.write(bytes);
  return buffer(socket);
}

it('carries many connections at once without mixing their bytes', async () => {
  const port = await openTunnel();
  const messages = Array.from({ length: 20 }, () => randomBytes(300_000));
  const echoes = await Promise.all(messages.map((bytes) => echo(port, bytes)));
  expect(echoes.map(digest)).toEqual(messages.map(digest));
});

it('keeps an open connection, and accepts new ones, while 1,600 others are reset', async () => {
  const port = await openTunnel();
  const watcher = connect(port, '127.0.0.1');
  await ping(watcher);
  // 20 clients reset 80 connections each. If the tunnel sent a stream reset for each of these connections, it would
  // exceed the 1,000 stream resets that Node's HTTP/2 server allows.
  const resetConnections = async () => {
    for (let count = 0; count < 80; count++) {
      const socket = connect(port, '127.0.0.1').on('error', () => undefined);
      socket.write('x'.repeat(2_000));
      await new Promise((resolve) => socket.once('data', resolve).once('close', resolve));
      socket.resetAndDestroy();
    }
  };
  await Promise.all(Array.from({ length: 20 }, resetConnections));
  expect([errors, podIds().length, watcher.destroyed]).toEqual(['', 1, false]);
  await ping(watcher);
  watcher.destroy();
  const countConnections = promisify(echoServer.getConnections.bind(echoServer));
  await waitUntil(
    'the end of all connections',
    30_000,
    async () => (await countConnections()) === 0 || undefined,
  );
  expect(String(await echo(port, Buffer.from('hello')))).toBe('hello');
});

it('delivers the whole response of a server that closes the connection', async () => {
  const response = randomBytes(6_000_000);
  echoServer.removeAllListeners('connection').on('connection', (socket) => socket.end(response));
  expect(digest(await buffer(connect(await openTunnel(), '127.0.0.1')))).toBe(digest(response));
});

it('closes a connection that the server in the pod refuses, and stays open', async () => {
  const [port, serverPort] = [await openTunnel(), echoServer.address().port];
  await once(echoServer.close(), 'close');
  expect(await buffer(connect(port, '127.0.0.1'))).toHaveLength(0);
  await once(echoServer.listen(serverPort, '127.0.0.1'), 'listening');
  expect([String(await echo(port, Buffer.from('hello'))), podIds().length]).toEqual(['hello', 1]);
});

it('moves to the next pod each time that its pod is killed during a transfer', async () => {
  const port = await openTunnel();
  for (let pods = 1; pods <= 3; pods++) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    socket.write(randomBytes(8_000_000));
    await once(socket, 'data');
    process.kill(podIds().at(-1), 'SIGKILL');
    await waitUntil(
      'the next pod',
      30_000,
      () => podIds()[pods],
      () => errors,
    );
    socket.destroy();
    expect(String(await echo(port, Buffer.from('hello')))).toBe('hello');
  }
  expect(errors).toBe('');
});

it('carries 500 busy connections', async () => {
  const port = await openTunnel();
  const bytes = randomBytes(130_000);
  const echoes = await Promise.all(Array.from({ length: 500 }, () => echo(port, bytes)));
  expect(echoes.filter((one) => one.equals(bytes)).length).toBe(500);
});

it('keeps 1,024 connections for the next pod, and closes further ones', async () => {
  const port = await openTunnel();
  writeFileSync(path.join(folder, 'no-pod'), '');
  process.kill(podIds()[0], 'SIGKILL');
  await once(child.stdout, 'data');
  const waiting = [];
  while (waiting.length < 1_024) {
    waiting.push(connect(port, '127.0.0.1'));
    await once(waiting.at(-1), 'connect');
  }
  expect(await buffer(connect(port, '127.0.0.1'))).toHaveLength(0);
  rmSync(path.join(folder, 'no-pod'));
  for (const socket of waiting) {
    await ping(socket);
    socket.destroy();
  }
});

it('leaves a pod that no longer answers pings', async () => {
  const port = await openTunnel({ pingIntervalMs: 1_000 });
  process.kill(podIds()[0], 'SIGSTOP');
  try {
    await waitUntil('the next pod', 30_000, () => podIds()[1]);
    expect(String(await echo(port, Buffer.from('hello')))).toBe('hello');
  } finally {
    process.kill(podIds()[0], 'SIGKILL');
  }
});

it.each([
  ['has finished', () => child.stdin.end(), [0, null]],
  ['is terminated', () => child.kill(), [143, null]],
  ['is killed', () => child.kill('SIGKILL'), [null, 'SIGKILL']],
])('closes its connections in the pod when the command %s', async (_how, endCommand, status) => {
  const socket = connect(await openTunnel(), '127.0.0.1').on('error', () => undefined);
  const [[inPod]] = await Promise.all([once(echoServer, 'connection'), ping(socket)]);
  const closed = new Promise((resolve) => inPod.once('close', resolve));
  endCommand();
  expect(await once(child, 'exit')).toEqual(status);
  await closed;
  socket.destroy();
});

it('reports the message of kubectl if no pod is ready', async () => {
  writeFileSync(path.join(folder, 'no-pod'), '');
  startCommand();
  await once(child, 'close');
  expect(errors).toContain('Cannot reach the service gateway: error: no pod is ready');
});
