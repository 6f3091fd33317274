import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { RmiClient } from './jrmp/rmi-client.js';
import { RmiServer } from './jrmp/rmi-server.js';
import { bindSharedObjects } from './shared-objects.js';
import { main } from '#cli/main.js';

let server: RmiServer;
let client: RmiClient;
const output = { stdout: '', stderr: '' };

beforeEach(async () => {
  Object.assign(output, { stdout: '', stderr: '' });
  for (const name of ['stdout', 'stderr'] as const)
    jest.spyOn(process[name], 'write').mockImplementation((text) => {
      output[name] += String(text);
      return true;
    });
  client = new RmiClient();
  server = await RmiServer.listen();
  bindSharedObjects(server, client);
});

afterEach(async () => {
  jest.restoreAllMocks();
  process.exitCode = 0;
  client.close();
  await server.close();
});

const call = (name: string, ...args: string[]): Promise<void> =>
  main(['lab', 'rmi', 'call', `//127.0.0.1:${server.port}/${name}`, ...args]);

test('a method is called by its name, with arguments as JSON', async () => {
  await call('zm', 'sayHello', '{"name":"李四"}');
  expect(output.stdout).toBe('success\n');
});

test('a listener prints the messages of the remote object', async () => {
  await call('room', 'join', '-', '3', '--json');
  expect(output).toEqual({ stdout: '{\n  "result": 45\n}\n', stderr: 'heard: hello from TypeScript\n' });
});

test('--bytes shows each message', async () => {
  await call('zm', 'sayHello', '{"name":"李四"}', '--bytes');
  expect(output.stderr).toContain('→ greeting\n  4a 52 4d 49 00 02 4b ');
  expect(output.stderr).toContain('→ call sayHello({"class":"User","name":"李四"})\n  50 ac ed');
  expect(output.stderr).toContain('← result "success"\n  51 ac ed');
});

test.each([
  ['nix', ['sayHello'], 'No object is bound as nix. The registry has zm, room.'],
  ['zm', ['sayGoodbye'], 'Copy its declaration from the interface HelloRmiDemo'],
  ['zm', ['sayHello'], '1 expected, 0 given'],
  ['zm', ['sayHello', '{name}'], 'The argument {name} is not JSON.'],
  ['room', ['join', 'null', '2147483648'], 'does not fit the type int'],
])('an error names its reason: %s %j', async (name, args, message) => {
  await call(name, ...args);
  expect(output.stderr).toContain(message);
  expect(output.stderr).not.toContain(' at ');
  expect(process.exitCode).toBe(1);
});
