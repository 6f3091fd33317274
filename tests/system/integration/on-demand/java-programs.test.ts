import { spawn, spawnSync, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { JmxConnection } from '#jrmp/jmx.js';
import { stubOf } from '#jrmp/remote-reference.js';
import { RmiClient } from '#jrmp/rmi-client.js';
import type { RmiEvent } from '#jrmp/rmi-events.js';
import { RmiServer } from '#jrmp/rmi-server.js';
import { readJvm } from '#labs/rmi/jvm-values.js';
import { bindSharedObjects, declarations } from '#labs/rmi/shared-objects.js';
import { findServer } from '#launcher/system/find-server.js';
import { findFreePorts } from '#launcher/system/ports.js';
import { waitUntil } from '../../e2e/wait-until.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

const programs = {
  HelloRmiDemo: `public interface HelloRmiDemo extends java.rmi.Remote {
    String sayHello(User user) throws java.rmi.RemoteException;
  }`,
  User: `public class User implements java.io.Serializable {
    private String name;
    public User(String name) { this.name = name; }
    public String getName() { return name; }
  }`,
  Listener: `public interface Listener extends java.rmi.Remote {
    void heard(String text) throws java.rmi.RemoteException;
  }`,
  Room: `public interface Room extends java.rmi.Remote {
    int join(Listener listener, int times) throws java.rmi.RemoteException;
  }`,
  Client: `public class Client {
    static class Ear extends java.rmi.server.UnicastRemoteObject implements Listener {
      Ear() throws java.rmi.RemoteException {}
      public void heard(String text) { System.out.println("heard " + text); }
    }
    public static void main(String[] args) throws Exception {
      HelloRmiDemo hello = (HelloRmiDemo) java.rmi.Naming.lookup(args[0] + "/zm");
      System.out.println(hello.sayHello(new User("张三")));
      Room room = (Room) java.rmi.Naming.lookup(args[0] + "/room");
      System.out.println(room.join(new Ear(), 3));
      if (args.length == 1) System.exit(0);
    }
  }`,
  Server: `public class Server extends java.rmi.server.UnicastRemoteObject implements HelloRmiDemo, Room {
    Server() throws java.rmi.RemoteException {}
    public String sayHello(User user) { return "hello " + user.getName(); }
    public int join(Listener listener, int times) throws java.rmi.RemoteException {
      for (int i = 0; i < times; i++) listener.heard("message " + i);
      return times;
    }
    public static void main(String[] args) throws Exception {
      java.rmi.registry.LocateRegistry.createRegistry(Integer.parseInt(args[0])).bind("server", new Server());
      System.out.println("ready");
    }
  }`,
};

describe('programs written in Java', () => {
  const folder = newTempFolder();
  const closing: (() => unknown)[] = [];

  beforeAll(() => {
    const files = Object.entries(programs).map(([name, text]) => {
      const file = join(folder, `${name}.java`);
      writeFileSync(file, text);
      return file;
    });
    const { status, stderr } = spawnSync(findServer('javac'), ['-encoding', 'UTF-8', ...files], {
      encoding: 'utf8',
    });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  }, 60_000);

  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  function java(...args: string[]): ChildProcessByStdio<null, Readable, null> {
    const child = spawn('java', ['-Djava.rmi.server.hostname=127.0.0.1', '-cp', folder, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    child.stdout.setEncoding('utf8');
    closing.push(() => child.kill('SIGKILL'));
    return child;
  }

  async function outputUntil(output: Readable, end: string): Promise<string> {
    let text = '';
    while (!text.endsWith(end)) text += String((await once(output, 'data'))[0]);
    return text;
  }

  async function startServer(): Promise<{ address: string; events: RmiEvent[] }> {
    const events: RmiEvent[] = [];
    const server = await RmiServer.listen({ maxLeaseMs: 1_000, onEvent: (event) => events.push(event) });
    closing.push(() => server.close());
    bindSharedObjects(server, newClient());
    return { address: `//127.0.0.1:${server.port}`, events };
  }

  function newClient(): RmiClient {
    const client = new RmiClient();
    closing.push(() => client.close());
    return client;
  }

  test('a client calls objects in TypeScript, and is called back', async () => {
    const { address } = await startServer();
    const { stdout } = java('Client', address);
    expect(await outputUntil(stdout, '45\n')).toBe('success\nheard hello from TypeScript\n45\n');
  }, 30_000);

  test('the references of a killed client are released when its lease ends', async () => {
    const { address, events } = await startServer();
    const client = java('Client', address, 'stay');
    await outputUntil(client.stdout, '45\n');
    const renewals = (): number => events.filter(({ code }) => code === 'renewed').length;
    await eventually(() => renewals() >= 3);
    expect(events.filter(({ code }) => code === 'expired')).toEqual([]);
    client.kill('SIGKILL');
    await eventually(() => events.some(({ code }) => code === 'expired'));
    expect(events.at(-1)).toMatchObject({ code: 'expired', objects: ['zm', 'room'] });
  }, 30_000);

  test('a server receives objects and listeners from TypeScript, and its JVM is readable', async () => {
    const [port = 0, jmxPort = 0] = await findFreePorts(2);
    const remote = '-Dcom.sun.management.jmxremote';
    const options = [`${remote}.port=${jmxPort}`, `${remote}.authenticate=false`, `${remote}.ssl=false`];
    await outputUntil(java(...options, 'Server', String(port)).stdout, 'ready\n');
    const client = newClient();
    const server = await client.lookup(`//127.0.0.1:${port}/server`);
    // User has no serialVersionUID: the client learns the number that Java has computed.
    expect(await server.call(declarations.HelloRmiDemo, { name: '李四' })).toBe('hello 李四');

    const own = await RmiServer.listen();
    closing.push(() => own.close());
    const heard: unknown[] = [];
    const listener = own.export('listener', ['Listener'], {
      [declarations.Listener]: ([text]) => {
        heard.push(text);
        return null;
      },
    });
    expect(await server.call(declarations.Room, stubOf(listener), 2)).toBe(2);
    expect(heard).toEqual(['message 0', 'message 1']);

    const jmx = await JmxConnection.open(client, { host: '127.0.0.1', port: jmxPort });
    const values = await readJvm(jmx);
    expect(values.heapUsedBytes).toBeGreaterThan(100_000);
    expect(values.threads).toBeGreaterThan(3);
    await jmx.close();
  }, 30_000);
});

async function eventually(condition: () => boolean): Promise<void> {
  await waitUntil('the condition', 20_000, () => condition() || undefined);
}
