import { findFreePorts } from '#launcher/system/ports.js';
import { SingleMemberLog } from '#services/store/consensus/single-member-log-for-test.js';
import { StoreMetrics } from '#services/store/adapters/store-metrics.js';
import { startStoreMember, type StoreMember } from '#services/store/store-member.js';

/** The only member of a store, in this process and in memory. */
export class StoreForTest {
  private member: StoreMember | undefined;
  /** HOST:PORT */
  address = '';

  async start(options: { readonly maxBytes?: number; readonly password?: string } = {}): Promise<void> {
    const [client = 0, peer = 0] = await findFreePorts(2);
    this.address = `127.0.0.1:${client}`;
    const self = {
      id: 0x1234_5678_9abc_def0n,
      name: 'default',
      peerUrls: [`http://127.0.0.1:${peer}`],
      clientUrls: [`http://${this.address}`],
      isLearner: false,
    };
    this.member = await startStoreMember({
      client: { host: '127.0.0.1', port: client },
      maxBytes: options.maxBytes ?? 64 * 1024 * 1024,
      keepRevisions: undefined,
      password: options.password,
      openLog: (state) => Promise.resolve(new SingleMemberLog(state, self)),
      metrics: new StoreMetrics('default'),
    });
  }

  async stop(): Promise<void> {
    await this.member?.close();
  }
}
