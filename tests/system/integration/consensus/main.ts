import { openReplicatedLog } from '#services/store/consensus/open-replicated-log.js';
import type { ReplicatedLog, StateMachine } from '#services/store/consensus/replicated-log.js';
import { createLogger } from '#service-kit/logging/logger.js';
import type { MemberSettings, Question } from './questions.js';

/** A process with one member. Its state is the list of all values that were ever added. */
class Values implements StateMachine {
  values: string[] = [];

  apply(entry: Uint8Array): number {
    return this.values.push(Buffer.from(entry).toString());
  }

  snapshot(): Uint8Array[] {
    return [Buffer.from(JSON.stringify(this.values))];
  }

  restore(snapshot: Uint8Array): void {
    this.values = JSON.parse(Buffer.from(snapshot).toString()) as string[];
  }
}

async function answer(log: ReplicatedLog, state: Values, question: Question): Promise<unknown> {
  switch (question.type) {
    case 'add':
      return log.propose(Buffer.from(question.value), { deadlineMs: question.deadlineMs });
    case 'read': {
      const barrier = await log.readBarrier({ deadlineMs: question.deadlineMs });
      return { ...barrier, values: state.values };
    }
    case 'status': {
      const { memberId, leader, members, ...others } = log.status();
      const ids = members.map(({ id, ...member }) => ({ ...member, id: id.toString(16) }));
      return {
        ...others,
        clusterId: '',
        memberId: memberId.toString(16),
        leader: leader?.toString(16),
        members: ids,
      };
    }
  }
}

const settings = JSON.parse(process.argv[2] ?? '') as MemberSettings;
const logger = createLogger({ name: settings.name, service: 'store', logLevel: 'warn' });
const state = new Values();
const log = await openReplicatedLog(
  {
    ...settings,
    clientUrls: [],
    logger,
    failed: (error) => {
      process.send?.({ failed: error.message });
      process.exit(1);
    },
  },
  state,
);
process.on('message', (question: Question) => {
  void answer(log, state, question).then((response) => process.send?.({ id: question.id, response }));
});
process.on('disconnect', () => process.exit());
process.send?.({ started: true });
