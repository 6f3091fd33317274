import { appendFileSync, closeSync, fdatasyncSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Member, MemberEvent } from '#protocols/consensus/member.js';
import { newPaxosMember, type PaxosPlan } from '#simulator/paxos/paxos-group.js';
import { RaftMember, type RaftPlan } from '#simulator/raft/raft-member.js';

export type MemberPlan = { readonly paxos: PaxosPlan } | { readonly raft: RaftPlan };

/**
 * One member of a consensus group as a process: its protocol core, its log on disk, and a TCP connection to the network of
 * the lab. It executes one event after the other, and responds with what the core has done.
 */
const [name = '', port = '', logPath = '', plan = ''] = process.argv.slice(2);
process.title = `tristate ${name}`;

const log = openSync(logPath, 'a+');
const protocol = JSON.parse(plan) as MemberPlan;
const member: Member<unknown> =
  'paxos' in protocol ? newPaxosMember(name, protocol.paxos) : new RaftMember(name, protocol.raft);
const socket = connect(Number(port), '127.0.0.1', () => socket.write(`${JSON.stringify({ name })}\n`));
socket.setNoDelay(true);
// The lab has ended, or was killed.
socket.on('error', () => process.exit(0));
socket.on('close', () => {
  closeSync(log);
  process.exit(0);
});

createInterface({ input: socket }).on('line', (line) => {
  const event = JSON.parse(line) as MemberEvent<unknown>;
  const effects = member.step(event.kind === 'started' ? { ...event, records: readLog() } : event);
  const records = effects.flatMap((effect) => (effect.kind === 'persist' ? [effect.record] : []));
  // On disk before any message of this step leaves.
  if (records.length > 0) {
    appendFileSync(log, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    fdatasyncSync(log);
  }
  socket.write(`${JSON.stringify(effects)}\n`);
});

/** A crash can leave half a record at the end. It was never acknowledged. */
function readLog(): object[] {
  return readFileSync(logPath, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as object);
}
