/** Holds the customers' requests at the gate of each process, so that no order begins at the moment of a backup. */
import { Failure } from '#client/failure.js';
import { internalOrdersPrefix, type GateChange } from '#contract/gate.js';
import type { Gate, Gates } from './running-shop.js';
import type { Dialogue } from './shell.js';

/** After this time, a gate opens by itself. */
const maxPauseMs = 10_000;

/**
 * Posts each line of its input to a process, and prints `done`, `down` or `failed`. It opens the gate at the end of the
 * input, also if the backup was killed.
 */
const relay = `
  let open;
  const post = ({ address, token, path, body }) => fetch('http://' + address + path, {
    method: 'POST',
    headers: { authorization: 'Bearer ' + token, 'content-type': 'application/json' },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(${maxPauseMs}),
  }).then(
    async (response) => (response.ok && (await response.json()).isInForce !== false ? 'done' : 'failed'),
    (error) => (error.cause?.code === 'ECONNREFUSED' ? 'down' : 'failed'),
  );
  require('node:readline').createInterface({ input: process.stdin })
    .on('line', async (line) => {
      const call = JSON.parse(line);
      if (call.path === '/gate') open = { ...call, body: { state: 'open' } };
      console.log(await post(call));
    })
    .on('close', () => open && post(open));
  process.stdout.on('error', () => {});
  process.on('SIGINT', () => {});`;

/** Reaches each process from its own container, because a cluster has no route to a single pod. */
export class Relays {
  private readonly dialogues = new Map<Gate, Dialogue>();

  constructor(private readonly gates: Gates) {}

  /** A process that is down has no order in flight. */
  async changeGates(change: GateChange): Promise<void> {
    await Promise.all(
      this.gates.all.map(async (gate) => {
        if ((await this.post(gate, '/gate', change)) === 'failed')
          throw new Failure(
            `${gate.name} does not finish its requests. Try again when \`status\` shows no fault.`,
          );
      }),
    );
  }

  /** Continues a PENDING order, as a retry by its customer would. */
  async resume(id: string): Promise<void> {
    for (const gate of this.gates.all.filter(({ service }) => ['monolith', 'order'].includes(service)))
      if ((await this.post(gate, `${internalOrdersPrefix}/${id}/resume`, {})) === 'done') return;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.dialogues.values().map((dialogue) => dialogue.close()));
  }

  private async post(gate: Gate, path: string, body: object): Promise<string | undefined> {
    const dialogue = this.dialogues.get(gate) ?? gate.shell.talk(['node', '--eval', relay]);
    this.dialogues.set(gate, dialogue);
    const call = { address: gate.address, token: this.gates.adminToken, path, body };
    const [answer] = await dialogue.ask(JSON.stringify(call)).catch((error: unknown) => {
      this.dialogues.delete(gate);
      throw error;
    });
    return answer;
  }
}

/**
 * Runs `work` while new requests wait, and none is in flight. The gates open when the relays are disposed of.
 * @param work gets a function that returns true when the gates have opened by themselves
 * @returns the duration of the pause in ms
 */
export async function pauseOrders(
  relays: Relays,
  work: (isLate: () => boolean) => Promise<void>,
): Promise<number> {
  // The relays start before the pause, because that takes seconds in a cluster.
  await relays.changeGates({ state: 'open' });
  const startedAtMs = performance.now();
  const isLate = (): boolean => performance.now() - startedAtMs >= maxPauseMs;
  await relays.changeGates({ state: 'closed', forMs: maxPauseMs });
  await work(isLate);
  if (!isLate()) return performance.now() - startedAtMs;
  throw new Failure(
    `The shop has not come to rest within ${maxPauseMs / 1_000} s. Try again with less load.`,
  );
}
