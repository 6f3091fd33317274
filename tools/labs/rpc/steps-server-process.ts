// The server of one transport, in its own process. It reports its port, and on request the moments of its steps.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import type { QuoteReply } from '#generated/tristate/inventory/v1/inventory.js';
import { RpcServer } from '#rpc/rpc-server.js';
import type { StepsPlan } from './steps.js';
import { Stopwatch, timedMethod } from './timed-method.js';

const plan = JSON.parse(process.argv[2] ?? '') as StepsPlan;
const stopwatch = new Stopwatch();
const method = timedMethod(plan.transport, stopwatch);
const host = '127.0.0.1';

function quote(): QuoteReply {
  stopwatch.note();
  const untilMs = performance.now() + plan.workMs;
  // A timer would add its own delay.
  while (performance.now() < untilMs);
  const reply = { prices: [{ sku: 'tea-green-0001', priceMinor: 1_200 }] };
  stopwatch.note();
  return reply;
}

async function listen(): Promise<number> {
  switch (plan.transport) {
    case 'rpc': {
      const callers = { identify: (key: string) => key, mayCall: () => true };
      const server = new RpcServer({ name: 'server', callers, reportError: () => undefined });
      server.add({ quote: method }, { quote });
      return server.listen(host, 0);
    }
    case 'grpc': {
      const server = new Server();
      server.addService(
        { quote: method },
        { quote: (_call: unknown, reply: (e: null, r: QuoteReply) => void) => reply(null, quote()) },
      );
      return new Promise((resolve, reject) =>
        server.bindAsync(`${host}:0`, ServerCredentials.createInsecure(), (error, port) =>
          error === null ? resolve(port) : reject(error),
        ),
      );
    }
    case 'http': {
      const server = createServer(answer).listen(0, host);
      await once(server, 'listening');
      return (server.address() as AddressInfo).port;
    }
  }
}

function answer(request: IncomingMessage, response: ServerResponse): void {
  const chunks: Buffer[] = [];
  request.on('data', (chunk: Buffer) => chunks.push(chunk));
  request.on('end', () => {
    method.requestDeserialize(Buffer.concat(chunks));
    const body = method.responseSerialize(quote());
    response.writeHead(200, { 'content-type': 'application/json', 'content-length': body.length }).end(body);
  });
}

process.on('message', () => process.send?.(stopwatch.momentsUs));
// The lab has ended.
process.once('disconnect', () => process.exit(0));
process.send?.(await listen());
