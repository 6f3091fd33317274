import { EchoConnection, newMessage, type EchoOutcome } from './echo-connection.js';

export interface EchoCount {
  readonly echoes: number;
  /** Replies with other bytes than those sent. */
  readonly wrong: number;
  /** Messages without a complete reply, although the client has waited for it. */
  readonly missing: number;
  readonly ms: number;
}

/** A server without a free thread never replies. */
const maxReplyMs = 5_000;
const maxOpenMs = 60_000;
const maxConnecting = 64;

/** A client that compares each byte of each reply. Each connection has at most one message in flight. */
export class EchoClient {
  readonly connections: EchoConnection[] = [];

  constructor(
    private readonly port: number,
    private readonly nextMessage = newMessage,
  ) {}

  /** Adds connections until there are this many. Each one counts when the server has answered it. */
  async open(count: number): Promise<EchoCount> {
    const tally = new Tally();
    const openOne = async (): Promise<void> => {
      while (this.connections.length < count) {
        const connection = new EchoConnection(this.port);
        this.connections.push(connection);
        await connection.connected;
        tally.add(await connection.echo(this.nextMessage()));
      }
    };
    await this.within(maxOpenMs, Array.from({ length: maxConnecting }, openOne));
    return tally.count();
  }

  /** Sends messages on random connections, each after the reply to an earlier one. */
  async echo(ms: number, inFlight: number): Promise<EchoCount> {
    const tally = new Tally();
    const idle = [...this.connections];
    const echoOneByOne = async (): Promise<void> => {
      // Each sender sends at least one message, even if a pause of this process has used up the time already.
      do {
        const index = Math.floor(Math.random() * idle.length);
        const connection = idle[index];
        const last = idle.pop();
        if (connection === undefined || last === undefined) return;
        if (connection !== last) idle[index] = last;
        const outcome = await connection.echo(this.nextMessage());
        tally.add(outcome);
        // A late reply would be taken for that to the next message.
        if (outcome !== 'missing') idle.push(connection);
      } while (tally.ms < ms);
    };
    await this.within(ms + maxReplyMs, Array.from({ length: Math.min(inFlight, idle.length) }, echoOneByOne));
    return tally.count();
  }

  close(): void {
    for (const connection of this.connections) connection.close();
  }

  /** Afterwards, messages in flight count as missing. */
  private async within(ms: number, work: ReadonlyArray<Promise<void>>): Promise<void> {
    const deadline = setTimeout(() => {
      for (const connection of this.connections) connection.giveUp();
    }, ms);
    await Promise.all(work).finally(() => clearTimeout(deadline));
  }
}

class Tally {
  private readonly startedAtMs = performance.now();
  private readonly outcomes = { right: 0, wrong: 0, missing: 0 };

  get ms(): number {
    return performance.now() - this.startedAtMs;
  }

  add(outcome: EchoOutcome): void {
    this.outcomes[outcome] += 1;
  }

  count(): EchoCount {
    const { right: echoes, wrong, missing } = this.outcomes;
    return { echoes, wrong, missing, ms: this.ms };
  }
}
