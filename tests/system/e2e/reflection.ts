import { once } from 'node:events';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { Client, credentials } from '@grpc/grpc-js';

/** Sends one message on a stream without a key, and returns the first response as text. */
export async function callWithoutKey(port, path, message = new Uint8Array()) {
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), {
    'grpc.enable_http_proxy': 0,
  });
  try {
    const stream = client.makeBidiStreamRequest(path, (bytes) => Buffer.from(bytes), String);
    const [response] = await once(stream.on('error', () => undefined).end(message), 'data');
    return response;
  } finally {
    client.close();
  }
}

const fieldNumbers = { describe: 4, list: 7 };

/** Asks what `grpcurl list` or `grpcurl describe SYMBOL` asks. */
export function reflect(port, verb, symbol = '', version = 'v1') {
  const message = new BinaryWriter()
    .tag(fieldNumbers[verb], WireType.LengthDelimited)
    .string(symbol)
    .finish();
  return callWithoutKey(port, `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`, message);
}
