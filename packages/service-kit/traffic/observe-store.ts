import { status } from '@grpc/grpc-js';
import type { StatusResponse } from '#generated/store/rpc.js';
import { StoreClient, type StoreAccess } from '../store/store-client.js';
import type { Traffic } from './traffic.js';

const timeoutMs = 900;

/**
 * Adds the state of each member to the counters, for the console. The members are asked only while someone reads them.
 *
 * @param urls http://HOST:PORT of `store-1`, `store-2` and so on
 * @param access certificates and login, if the members need them
 * @returns the function that closes the connections
 */
export function observeStore(urls: readonly string[], traffic: Traffic, access?: StoreAccess): () => void {
  const members = urls.map(
    (url, index) => new ObservedMember(`store-${index + 1}`, { password: undefined, ...access, urls: [url] }),
  );
  traffic.probeOnPulse(async () => {
    const answers = await Promise.all(members.map((member) => member.ask()));
    members.forEach(({ name }, index) => {
      const answer = answers[index];
      traffic.noteServer(name, typeof answer === 'string' ? answer : 'responding');
    });
    const leader = answers.findIndex((answer) => typeof answer !== 'string' && isLeader(answer));
    traffic.storeLeader = members[leader]?.name;
  });
  return () => members.forEach(({ client }) => client.close());
}

class ObservedMember {
  client: StoreClient;
  private usesLogin = false;
  private absence: 'down' | 'silent' = 'silent';

  constructor(
    readonly name: string,
    private readonly access: StoreAccess,
  ) {
    this.client = this.open(undefined);
  }

  async ask(): Promise<StatusResponse | 'responding' | 'down' | 'silent'> {
    const result = await this.client.status(timeoutMs);
    if (result.outcome === 'success') return result.reply;
    if (result.outcome === 'timeout') return this.absence;
    // Current versions of etcd tell their status only to root. Others are asked without a login, which needs a leader.
    if (!this.usesLogin) {
      this.usesLogin = true;
      this.client.close();
      this.client = this.open(this.access.password);
    }
    return 'responding';
  }

  private open(password: string | undefined): StoreClient {
    return new StoreClient({ ...this.access, password }, (_, { code }) => {
      this.absence = code === status.DEADLINE_EXCEEDED ? 'silent' : 'down';
    });
  }
}

function isLeader({ leader, header }: StatusResponse): boolean {
  return leader !== 0n && leader === header?.memberId;
}
