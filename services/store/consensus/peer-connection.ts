import { credentials, type ChannelOptions, type Metadata } from '@grpc/grpc-js';
import { PeerClient, type Envelope, type PeerMessage } from '#generated/tristate/consensus/v1/consensus.js';
import { keepAliveOptions, reconnectOptions } from '#service-kit/connections/reconnect-options.js';
import { StreamChannel } from '#service-kit/grpc/stream-channel.js';
import type { Logger } from '#service-kit/logging/logger.js';

const channelOptions: ChannelOptions = {
  ...reconnectOptions,
  ...keepAliveOptions,
  // Two members of one process must not share a connection: a cut would interrupt both.
  'grpc.use_local_subchannel_pool': 1,
};

/** Messages to a member that does not read. Raft repeats what matters. */
const maxUnsent = 64;

interface PeerConnectionOptions {
  /** Where the member may be, the likeliest first. */
  readonly addresses: readonly string[];
  /** Of each call. */
  readonly metadata: () => Metadata;
  readonly rejected: () => void;
  readonly logger: Logger;
}

/** Connection to another member. After an error it tries the next address. */
export class PeerConnection {
  client: PeerClient;
  private addresses: readonly string[];
  private address: string;
  private waiting: PeerMessage[] = [];
  private readonly channel: StreamChannel<Envelope, Envelope>;

  constructor({ addresses, metadata, rejected, logger }: PeerConnectionOptions) {
    this.addresses = addresses;
    this.address = addresses[0] ?? '';
    this.client = newClient(this.address);
    let isFirst = true;
    const open = (): ReturnType<PeerClient['deliver']> => {
      if (!isFirst) this.useNextAddress();
      isFirst = false;
      return this.client.deliver(metadata());
    };
    const client = { close: () => this.client.close() };
    this.channel = new StreamChannel<Envelope, Envelope>(
      { address: addresses.join(' or '), client, open, receive: rejected },
      logger,
    );
  }

  /** Keeps the present connection if its address is still valid. */
  update(addresses: readonly string[]): 'kept' | 'moved' {
    this.addresses = addresses;
    return addresses.includes(this.address) ? 'kept' : 'moved';
  }

  get canSend(): boolean {
    return this.channel.isOpen && this.channel.unsent <= maxUnsent;
  }

  /** The message leaves with the next `flush`. */
  add(message: PeerMessage): void {
    this.waiting.push(message);
  }

  flush(): void {
    if (this.waiting.length === 0) return;
    this.channel.write({ messages: this.waiting });
    this.waiting = [];
  }

  close(): void {
    this.channel.close();
  }

  private useNextAddress(): void {
    const next = this.addresses[(this.addresses.indexOf(this.address) + 1) % this.addresses.length];
    if (next === undefined || next === this.address) return;
    this.client.close();
    this.address = next;
    this.client = newClient(next);
  }
}

export function newClient(address: string): PeerClient {
  return new PeerClient(address, credentials.createInsecure(), channelOptions);
}
