import {
  Metadata,
  Server,
  ServerCredentials,
  status as GrpcStatus,
  type ServerReadableStream,
  type sendUnaryData,
  type ServerDuplexStream,
} from '@grpc/grpc-js';
import {
  PeerService,
  type Envelope,
  type Introduction,
  type IntroductionReply,
  type PeerMessage,
  type PeerServer as PeerImplementation,
  type SnapshotInstalled,
  type SnapshotPart,
} from '#generated/tristate/consensus/v1/consensus.js';
import type { MemberId } from '#protocols/consensus/raft/messages.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { peerKeys } from './peer-clients.js';
import type { PeerSecret } from './peer-secret.js';

export interface ReceivedSnapshot {
  readonly first: SnapshotPart;
  readonly state: Uint8Array;
}

/** A member that belongs to a cluster. */
export interface PeerRecipient {
  readonly id: MemberId;
  readonly clusterId: string;
  /** Whether the cluster has removed the sender. Only the leader knows. */
  hasRemoved(member: MemberId): boolean;
  receive(from: MemberId, messages: readonly PeerMessage[]): void;
  /** Resolves after the snapshot is on disk. */
  receiveSnapshot(from: MemberId, snapshot: ReceivedSnapshot): Promise<void>;
}

const notMember = { code: GrpcStatus.UNAUTHENTICATED, details: 'the secret of the members is another one' };

const maxMessageBytes = 16 * 1024 * 1024;
/** Closing waits no longer for streams that others keep open. */
const drainMs = 500;
const warnEveryMs = 60_000;

/** Port for the other members. */
export class PeerServer {
  private readonly server = new Server({ 'grpc.max_receive_message_length': maxMessageBytes });
  private recipient: PeerRecipient | undefined;
  private readonly warnedAtMs = new Map<string, number>();

  constructor(
    private readonly introduced: (introduction: Introduction) => Promise<IntroductionReply>,
    private readonly secret: PeerSecret,
    private readonly logger: Logger,
  ) {
    const implementation: PeerImplementation = {
      deliver: (stream) => this.deliver(stream),
      installSnapshot: (stream, respond) => void this.installSnapshot(stream, respond),
      introduce: (call, respond) => {
        if (!this.isMember(call)) return respond(notMember);
        this.introduced(call.request).then(
          (reply) => respond(null, reply),
          (error: unknown) => respond({ code: GrpcStatus.INTERNAL, details: String(error) }),
        );
      },
    };
    this.server.addService(PeerService, implementation);
  }

  async listen(host: string, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      this.server.bindAsync(`${host}:${port}`, ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
  }

  /** Accepts messages from now on. */
  serve(recipient: PeerRecipient): void {
    this.recipient = recipient;
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      const cut = setTimeout(() => {
        this.server.forceShutdown();
        resolve();
      }, drainMs);
      this.server.tryShutdown(() => {
        clearTimeout(cut);
        resolve();
      });
    });
  }

  private isMember(call: { readonly metadata: Metadata; getPeer(): string }): boolean {
    if (this.secret.accepts(call.metadata)) return true;
    this.warn('refused a caller that does not know the secret of the members', call.getPeer());
    return false;
  }

  /** Callers repeat refused calls many times a second. */
  private warn(message: string, caller: string): void {
    const nowMs = performance.now();
    if (nowMs - (this.warnedAtMs.get(message) ?? -Infinity) < warnEveryMs) return;
    this.warnedAtMs.set(message, nowMs);
    this.logger.warn({ caller }, message);
  }

  private deliver(stream: ServerDuplexStream<Envelope, Envelope>): void {
    const { metadata } = stream;
    const { recipient } = this;
    stream.on('error', () => undefined);
    stream.on('end', () => stream.end());
    if (!this.isMember(stream)) return void stream.emit('error', notMember);
    if (recipient === undefined || !isFor(recipient, metadata)) {
      if (recipient !== undefined && textOf(metadata, peerKeys.cluster) !== recipient.clusterId)
        this.warn(
          'a member of another cluster calls: one of both has the data of another cluster',
          stream.getPeer(),
        );
      return void stream.emit('error', { code: GrpcStatus.UNAVAILABLE, details: 'another member is here' });
    }
    // The headers tell the caller that the stream is open.
    stream.sendMetadata(new Metadata());
    const from = textOf(metadata, peerKeys.from);
    stream.on('data', ({ messages }: Envelope) => {
      if (recipient.hasRemoved(from)) stream.write({ messages: [] });
      else recipient.receive(from, messages);
    });
  }

  private async installSnapshot(
    stream: ServerReadableStream<SnapshotPart, SnapshotInstalled>,
    respond: sendUnaryData<SnapshotInstalled>,
  ): Promise<void> {
    if (!this.isMember(stream)) return respond(notMember);
    const { recipient } = this;
    try {
      if (recipient === undefined || !isFor(recipient, stream.metadata))
        throw new Error('another member is here');
      const parts: SnapshotPart[] = [];
      for await (const part of stream as AsyncIterable<SnapshotPart>) parts.push(part);
      const [first] = parts;
      if (first === undefined) throw new Error('the snapshot is empty');
      const state = Buffer.concat(parts.map((part) => part.state));
      await recipient.receiveSnapshot(textOf(stream.metadata, peerKeys.from), { first, state });
      respond(null, {});
    } catch (error) {
      respond({ code: GrpcStatus.ABORTED, details: error instanceof Error ? error.message : String(error) });
    }
  }
}

function isFor({ id, clusterId }: PeerRecipient, metadata: Metadata): boolean {
  return textOf(metadata, peerKeys.to) === id && textOf(metadata, peerKeys.cluster) === clusterId;
}

function textOf(metadata: Metadata, key: string): string {
  return metadata.get(key)[0]?.toString() ?? '';
}
