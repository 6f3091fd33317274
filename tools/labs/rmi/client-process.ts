// A client of the lab, in its own process: it calls the server, and keeps its reference until the lab ends it.
import { RmiClient } from './jrmp/rmi-client.js';
import { stubOf } from './jrmp/remote-reference.js';
import { RmiServer } from './jrmp/rmi-server.js';
import type { ClientOrder, ClientReport } from './client-messages.js';
import { declarations } from './shared-objects.js';

const warmUpCalls = 500;
const measuredCalls = 1_000;

const [, , port = '0'] = process.argv;
const address = `//127.0.0.1:${port}`;
const client = new RmiClient();
const ownObjects = await RmiServer.listen();
const listener = ownObjects.export('listener', ['Listener'], { [declarations.Listener]: () => null });

const room = await client.lookup(`${address}/room`);
await room.call(declarations.Room, stubOf(listener), 0);
const hello = await client.lookup(`${address}/zm`);
const callUs = await medianCallUs(() => hello.call(declarations.HelloRmiDemo, { name: '张三' }));
await hello.release();

process.on('message', (order: ClientOrder) => {
  if (order === 'release') void room.release().then(() => report({ kind: 'released' }));
});
// The process of the lab has ended.
process.once('disconnect', () => process.exit(0));
report({ kind: 'connected', client: client.id, callUs });

/** The median time of consecutive calls, in microseconds. */
async function medianCallUs(call: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let index = -warmUpCalls; index < measuredCalls; index++) {
    const startedAtMs = performance.now();
    await call();
    if (index >= 0) times.push(1_000 * (performance.now() - startedAtMs));
  }
  return times.sort((one, other) => one - other)[measuredCalls / 2] ?? 0;
}

function report(message: ClientReport): void {
  process.send?.(message);
}
