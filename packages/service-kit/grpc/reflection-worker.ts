/** The thread of reflection.ts. It answers each encoded request with an encoded response, or with the text of an error. */
import { EventEmitter } from 'node:events';
import { parentPort, workerData } from 'node:worker_threads';
import { ReflectionService } from '@grpc/reflection';
import { descriptors } from '#generated/descriptors.js';

const fileDescriptorProtos = descriptors.map((file) => Buffer.from(file, 'base64'));

// The library offers its handler only to a server, so this thread presents itself as a server with one stream.
new ReflectionService(
  { all: { format: 'Protocol Buffer 3 DescriptorProto', type: {}, fileDescriptorProtos } },
  { services: workerData as string[] },
).addToServer({
  addService: ({ ServerReflectionInfo: method }, { ServerReflectionInfo: handle }) => {
    if (method === undefined || method.path.includes('v1alpha')) return;
    const write = (response: unknown): void => parentPort?.postMessage(method.responseSerialize(response));
    const stream = Object.assign(new EventEmitter(), { write });
    (handle as (stream: EventEmitter) => void)(stream);
    parentPort?.on('message', (request: Uint8Array) => {
      try {
        stream.emit('data', method.requestDeserialize(Buffer.from(request)));
      } catch {
        parentPort?.postMessage('The request is no ServerReflectionRequest');
      }
    });
  },
});
