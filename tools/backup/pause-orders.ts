/** Holds the customers' requests at the gate of each process, so that no order is half done at the moment of a backup. */
import { Failure } from '#client/failure.js';
import type { GateChange } from '#contract/gate.js';
import type { Shell } from './shell.js';

/** A process that takes customers' requests. */
export interface Gate {
  readonly name: string;
  /** Runs `node` where `address` can be reached. */
  readonly shell: Shell;
  readonly address: string;
}

export interface Gates {
  readonly all: readonly Gate[];
  readonly adminToken: string;
}

/** After this time, a gate opens by itself. */
const maxPauseMs = 10_000;

/**
 * Passes each line of its input to a gate, and opens the gate at the end of the input, also if the backup was killed. A
 * process that is down has no order in flight.
 */
const relay = `
  let open;
  const post = ({ address, token, change }) => fetch('http://' + address + '/gate', {
    method: 'POST',
    headers: { authorization: 'Bearer ' + token, 'content-type': 'application/json' },
    body: JSON.stringify(change),
    signal: AbortSignal.timeout(${maxPauseMs}),
  }).then(async (response) => (await response.json()).isInForce, (error) => error.cause?.code === 'ECONNREFUSED');
  require('node:readline').createInterface({ input: process.stdin })
    .on('line', async (line) => {
      const call = JSON.parse(line);
      open = { ...call, change: { state: 'open' } };
      console.log(await post(call));
    })
    .on('close', () => open && post(open));
  process.stdout.on('error', () => {});
  process.on('SIGINT', () => {});`;

/** True for the services that neither take orders nor finish them while their gate is closed. */
export function needsNoGate(service: string): boolean {
  return ['control-plane', 'database-failover', 'coordinator', 'search'].includes(service);
}

/**
 * Runs `work` while new requests wait, and none is in flight.
 * @returns the duration of the pause in ms
 */
export async function pauseOrders({ all, adminToken }: Gates, work: () => Promise<void>): Promise<number> {
  const relays = all.map((gate) => ({ ...gate, dialogue: gate.shell.talk(['node', '--eval', relay]) }));
  const changeAll = async (change: GateChange): Promise<void> => {
    await Promise.all(
      relays.map(async ({ name, address, dialogue }) => {
        const [answer] = await dialogue.ask(JSON.stringify({ address, token: adminToken, change }));
        if (answer !== 'true')
          throw new Failure(
            `${name} does not finish its requests. Try again when \`status\` shows no fault.`,
          );
      }),
    );
  };
  try {
    // The relays start before the pause, because that takes seconds in a cluster.
    await changeAll({ state: 'open' });
    const startedAtMs = performance.now();
    await changeAll({ state: 'closed', forMs: maxPauseMs });
    await work();
    const pausedMs = performance.now() - startedAtMs;
    if (pausedMs < maxPauseMs) return pausedMs;
    throw new Failure(
      `The shop has not come to rest within ${maxPauseMs / 1_000} s. Try again with less load.`,
    );
  } finally {
    await Promise.all(relays.map(({ dialogue }) => dialogue.close()));
  }
}
