import { createRequire } from 'node:module';
import type { handleBidiStreamingCall, MethodDefinition, Server, ServiceDefinition } from '@grpc/grpc-js';
import type * as Library from '@grpc/reflection';
import { descriptors } from '#generated/descriptors.js';

export const reflectionPaths = ['v1', 'v1alpha'].map(
  (version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`,
);

type Handler = handleBidiStreamingCall<unknown, unknown>;
type Method = MethodDefinition<unknown, unknown> & { readonly handle: Handler };

/**
 * Lets clients such as grpcurl list and describe `services`. Only the first such call loads the library and reads
 * `services`, so a process pays for reflection neither at its start nor in memory.
 */
export function addReflection(server: Server, services: readonly ServiceDefinition[]): void {
  let methods: Record<string, Method> | undefined;
  for (const path of reflectionPaths) {
    const method = (): Method => (methods ??= loadMethods(services))[path] as Method;
    const handle: Handler = (stream) => {
      method().handle(stream);
      // The library would buffer responses without limit for a client that does not read them.
      stream.on('data', () => stream.writableNeedDrain && stream.pause()).on('drain', () => stream.resume());
    };
    const serialize = (response: unknown): Buffer => method().responseSerialize(response);
    server.register(path, handle, serialize, (bytes) => method().requestDeserialize(bytes), 'bidi');
  }
}

/** Returns the library's methods by their paths. */
function loadMethods(services: readonly ServiceDefinition[]): Record<string, Method> {
  // The library reads .proto files beside its code, so it must stay out of the bundle.
  const { ReflectionService } = createRequire(import.meta.url)('@grpc/reflection') as typeof Library;
  const fileDescriptorProtos = descriptors.map((file) => Buffer.from(file, 'base64'));
  const names = services.map((service) => Object.values(service)[0]?.path.split('/')[1] ?? '');
  const methods: Record<string, Method> = {};
  new ReflectionService(
    { all: { format: 'Protocol Buffer 3 DescriptorProto', type: {}, fileDescriptorProtos } },
    { services: names },
  ).addToServer({
    addService: (service, handlers) => {
      for (const [name, method] of Object.entries(service))
        methods[method.path] = { ...method, handle: handlers[name] as Handler };
    },
  });
  return methods;
}
