import { setImmediate as nextTurn } from 'node:timers/promises';
import { Metadata, status as GrpcStatus } from '@grpc/grpc-js';
import type {
  Introduction,
  IntroductionReply,
  PeerMessage,
  SnapshotPart,
} from '#generated/tristate/consensus/v1/consensus.js';
import type { Member, MemberId } from '#protocols/consensus/raft/messages.js';
import type { Logger } from '#service-kit/logging/logger.js';
import { asBuffer, detailsOf } from './codec.js';
import { newClient, PeerConnection } from './peer-connection.js';
import type { PeerSecret } from './peer-secret.js';
import { partsOf } from './snapshot-files.js';

/** Names of the sender, the recipient and the cluster, in the metadata of each call. */
export const peerKeys = { from: 'x-from', to: 'x-to', cluster: 'x-cluster' } as const;

const introductionDeadlineMs = 1_000;

/** Connections to the other members. Messages of one turn of the event loop travel together. */
export class PeerClients {
  private readonly peers = new Map<MemberId, PeerConnection>();
  private isFlushPlanned = false;

  constructor(
    private readonly self: MemberId,
    private readonly clusterId: string,
    /** Addresses in the options of this process, by the name of the member. */
    private readonly configured: ReadonlyMap<string, string>,
    private readonly secret: PeerSecret,
    private readonly logger: Logger,
    /** Whether this member still belongs to the cluster, according to another one. */
    private readonly rejected: (by: MemberId) => void,
  ) {}

  /** Connects to new members, and disconnects from removed ones. */
  update(members: readonly Member[]): void {
    const addresses = new Map(
      members.flatMap((member) => {
        const found = this.addressesOf(member);
        return member.id === this.self || found.length === 0 ? [] : [[member.id, found]];
      }),
    );
    for (const [id, peer] of this.peers)
      if (peer.update(addresses.get(id) ?? []) === 'moved') {
        peer.close();
        this.peers.delete(id);
      }
    for (const [id, found] of addresses) if (!this.peers.has(id)) this.peers.set(id, this.connect(id, found));
  }

  send(to: MemberId, content: PeerMessage['content']): 'sent' | 'unreachable' {
    const peer = this.peers.get(to);
    if (peer?.canSend !== true) return 'unreachable';
    peer.add({ content });
    if (!this.isFlushPlanned) {
      this.isFlushPlanned = true;
      setImmediate(() => this.flush());
    }
    return 'sent';
  }

  /** Resolves after the snapshot is on the disk of the recipient. */
  async sendSnapshot(to: MemberId, first: SnapshotPart, state: Uint8Array): Promise<void> {
    const peer = this.peers.get(to);
    if (peer === undefined) throw new Error(`There is no member ${to}`);
    let isOver = false;
    await new Promise<void>((resolve, reject) => {
      const call = peer.client.installSnapshot(this.metadata(to), (error) => {
        isOver = true;
        if (error === null) resolve();
        else reject(error);
      });
      const send = async (): Promise<void> => {
        call.write(first);
        for (const part of partsOf(state)) {
          if (isOver) return;
          call.write({ header: undefined, term: 0, round: 0, state: asBuffer(part) });
          await nextTurn();
        }
        call.end();
      };
      void send();
    });
  }

  close(): void {
    for (const peer of this.peers.values()) peer.close();
    this.peers.clear();
  }

  private flush(): void {
    this.isFlushPlanned = false;
    for (const peer of this.peers.values()) peer.flush();
  }

  /**
   * The cluster remembers an address until the member tells a new one, which needs a leader. So after a restart of all
   * members on other ports, only the options are right.
   */
  private addressesOf(member: Member): string[] {
    const { name, peerUrls } = detailsOf(member);
    const configured = this.configured.get(name);
    const remembered = peerUrls.slice(0, 1).map(addressOf);
    return [...new Set(configured === undefined ? remembered : [configured, ...remembered])];
  }

  private connect(id: MemberId, addresses: readonly string[]): PeerConnection {
    return new PeerConnection({
      addresses,
      metadata: () => this.metadata(id),
      rejected: () => this.rejected(id),
      logger: this.logger,
    });
  }

  private metadata(to: MemberId): Metadata {
    const metadata = new Metadata();
    metadata.set(peerKeys.from, this.self);
    metadata.set(peerKeys.to, to);
    metadata.set(peerKeys.cluster, this.clusterId);
    return this.secret.addTo(metadata);
  }
}

/**
 * Undefined if there is no response in time.
 *
 * @throws Error if the other member has another secret
 */
export function introduce(
  address: string,
  introduction: Introduction,
  secret: PeerSecret,
): Promise<IntroductionReply | undefined> {
  const client = newClient(address);
  return new Promise((resolve, reject) => {
    const deadline = Date.now() + introductionDeadlineMs;
    client.introduce(introduction, secret.addTo(new Metadata()), { deadline }, (error, reply) => {
      client.close();
      if (error?.code === GrpcStatus.UNAUTHENTICATED) reject(new Error(`${address}: ${error.details}`));
      else resolve(error === null ? reply : undefined);
    });
  });
}

/** `http://127.0.0.1:2380` or `127.0.0.1:2380`, as an address for gRPC. */
export function addressOf(url: string): string {
  return url.replace(/^https?:\/\//, '').replace(/\/$/, '');
}
