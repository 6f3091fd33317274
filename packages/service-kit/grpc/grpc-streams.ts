import { isIPv4 } from 'node:net';
import { Client, credentials, Metadata, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import type { StreamMethod } from '#rpc/method.js';
import { currentCallScope } from '../calls/call-scope.js';
import type { ServiceStreams, StreamSource } from '../calls/service-clients.js';
import { reconnectOptions } from '../connections/reconnect-options.js';
import { hostsScheme, registerHostsResolver } from './hosts-resolver.js';
import { consistencyKey, correlationIdKey, sessionKey } from './scope-metadata.js';
import { waitingForReady } from './stream-channel.js';

export type ClientConstructor<C extends Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options: ChannelOptions,
) => C;

const fixedOptions: ChannelOptions = {
  ...reconnectOptions,
  'grpc.service_config': JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }] }),
};

registerHostsResolver();

/** Connects to processes whose addresses are known, so it needs no balancing. */
export class GrpcStreams implements ServiceStreams {
  constructor(private readonly serviceKey: string) {}

  /** A client for fixed addresses (HOST:PORT), used in rotation. */
  connect<C extends Client>(constructor: ClientConstructor<C>, addresses: readonly string[]): C {
    if (addresses.length === 0) throw new Error(`No address is configured for ${constructor.name}`);
    const areNumbers = addresses.every((address) => isIPv4(address.slice(0, address.lastIndexOf(':'))));
    const target = `${areNumbers ? 'ipv4' : hostsScheme}:${addresses.join(',')}`;
    return new constructor(target, credentials.createInsecure(), fixedOptions);
  }

  /** Metadata of every call: the caller, and the request that it works for. */
  metadata(): Metadata {
    const metadata = new Metadata();
    metadata.set('authorization', `Bearer ${this.serviceKey}`);
    const { correlationId, consistency, session } = currentCallScope();
    if (correlationId !== undefined) metadata.set(correlationIdKey, correlationId);
    if (consistency !== undefined) metadata.set(consistencyKey, consistency);
    if (session !== undefined) metadata.set(sessionKey, session);
    return metadata;
  }

  streamsTo<Request, Reply>(
    address: string,
    { path, requestSerialize, responseDeserialize }: StreamMethod<Request, Reply>,
  ): StreamSource<Request, Reply> {
    const client = this.connect(Client, [address]);
    const open = () => {
      const metadata = waitingForReady(this.metadata());
      return client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
    };
    return { address, client, open };
  }
}
