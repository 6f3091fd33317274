// The caller of one transport, in its own process. It reports the moments of its steps.
import { Agent, request } from 'node:http';
import { credentials, makeGenericClientConstructor } from '@grpc/grpc-js';
import type { QuoteReply, QuoteRequest } from '#generated/tristate/inventory/v1/inventory.js';
import { RpcClient } from '#rpc/rpc-client.js';
import { directOptions } from '#service-kit/connections/reconnect-options.js';
import type { StepsClientPlan } from './steps.js';
import { Stopwatch, timedMethod } from './timed-method.js';

const { transport, port, calls, argumentBytes } = JSON.parse(process.argv[2] ?? '') as StepsClientPlan;
const stopwatch = new Stopwatch();
const method = timedMethod(transport, stopwatch);
const host = '127.0.0.1';
/** The compiler of the engine needs some thousand calls. */
const maxWarmUpMs = 2_000;
const maxWarmUpCalls = 10_000;
const maxMs = 2_000;

type Quote = (request: QuoteRequest) => Promise<QuoteReply>;

function connect(): Quote {
  switch (transport) {
    case 'rpc': {
      const stub = new RpcClient({ host, port, name: 'client', key: 'lab' }).proxy({ quote: method });
      return async (argument) => {
        const end = await stub.quote(argument, { remainingMs: 10_000 });
        if (end.outcome === 'success') return end.reply;
        throw new Error(`A call ended in ${JSON.stringify(end)}`);
      };
    }
    case 'grpc': {
      const Client = makeGenericClientConstructor({ quote: method }, 'Inventory');
      const client = new Client(`${host}:${port}`, credentials.createInsecure(), directOptions);
      return (argument) =>
        new Promise((resolve, reject) => {
          client.makeUnaryRequest(
            method.path,
            method.requestSerialize,
            method.responseDeserialize,
            argument,
            (error, reply) => (reply === undefined ? reject(error ?? new Error('no reply')) : resolve(reply)),
          );
        });
    }
    case 'http':
      return postJson;
  }
}

const agent = new Agent({ keepAlive: true, maxSockets: 1 });

function postJson(argument: QuoteRequest): Promise<QuoteReply> {
  const body = method.requestSerialize(argument);
  const headers = { 'content-type': 'application/json', 'content-length': body.length };
  return new Promise((resolve, reject) => {
    const sent = request({ host, port, agent, method: 'POST', path: '/quote', headers }, (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('end', () => resolve(method.responseDeserialize(Buffer.concat(chunks))));
    });
    sent.on('error', reject).end(body);
  });
}

async function callUntil(quote: Quote, maxCalls: number, untilMs: number): Promise<void> {
  const sku = 'tea-green-0001';
  const skus = Array.from({ length: Math.ceil(argumentBytes / sku.length) }, () => sku);
  for (let call = 0; call < maxCalls && performance.now() < untilMs; call += 1) {
    stopwatch.note();
    await quote({ skus });
    stopwatch.note();
  }
}

const quote = connect();
await callUntil(quote, maxWarmUpCalls, performance.now() + maxWarmUpMs);
const warmUpMoments = stopwatch.momentsUs.length;
await callUntil(quote, calls, performance.now() + maxMs);
process.once('disconnect', () => process.exit(0));
process.send?.({ momentsUs: stopwatch.momentsUs.slice(warmUpMoments) });
