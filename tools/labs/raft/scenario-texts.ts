import type { RaftScenario } from '#simulator/raft/scenarios.js';
import type { ScenarioText } from '../shared/texts/lab-texts.js';

type Texts = Readonly<Record<RaftScenario, ScenarioText>>;

const en: Texts = {
  'first-election': {
    situation: 'Three followers, and no leader. The first one whose election timeout ends asks for votes.',
    lesson:
      'A majority has elected a leader. A pre-vote comes first, so that a hopeless candidate changes no term.',
  },
  'leader-dies': {
    situation: 'The leader crashes after it has committed x=1.',
    lesson: 'Another server leads in a new term, and still has x=1.',
  },
  'old-leader-returns': {
    situation:
      'The leader is cut off, and receives another command. The others elect a new leader. Then the cut ends.',
    lesson: 'The old leader follows the higher term. Its uncommitted entry is removed.',
  },
  'follower-dies': {
    situation: 'A follower is down while the leader commits two commands.',
    lesson:
      'After its restart, the leader sends the missing entries, or a snapshot if it has compacted its log.',
  },
  'split-vote': {
    situation: 'Four servers, and two candidates at the same time.',
    lesson:
      'A split vote elects nobody. Random election timeouts let one candidate start first in a later term.',
  },
  'new-member': {
    situation: 'A fourth server joins as a learner, which has no vote. Then it is promoted.',
    lesson: 'The learner has caught up before it counts in a majority.',
  },
  replication: {
    situation:
      'A command goes from the leader to its followers. With --die-at, the leader crashes on the way.',
    lesson:
      'The leader responds once a majority, including itself, has the entry on disk. After a crash, the command is applied on all servers or on none.',
  },
  'figure-8': {
    situation:
      'Figure 8 of the Raft paper: an entry of an old term reaches a majority after its leader was replaced.',
    lesson:
      'The entry on a majority was overwritten. A leader may count copies only for entries of its own term.',
  },
  'hung-disk': {
    situation: "The leader's disk hangs. Heartbeats need no disk.",
    lesson: 'The leader notices its pending write, and another server becomes leader.',
  },
  'partial-cut': {
    situation: 'The leader and server 3 lose their connection. Server 2 reaches both.',
    lesson: 'Server 2 still hears the leader, and gives server 3 no vote. The chain keeps one leader.',
  },
  'constrained-election': {
    situation: 'Only server 3 is connected to a majority, and it has missed an entry.',
    lesson:
      'Raft cannot elect a leader: server 3 gets no votes, and the others reach no majority. Paxos could decide, since a proposer learns missing values.',
  },
};

const zh: Texts = {
  'first-election': {
    situation: '三个跟随者，没有领导者。选举超时最先结束的服务器请求投票。',
    lesson: '多数派选出了领导者。预投票在先，因此没有希望的候选者不会改变任期。',
  },
  'leader-dies': {
    situation: '领导者提交 x=1 后崩溃。',
    lesson: '另一台服务器在新任期中成为领导者，仍有 x=1。',
  },
  'old-leader-returns': {
    situation: '领导者被隔离后又收到一条命令。其他服务器选出新领导者，随后网络恢复。',
    lesson: '旧领导者服从更高的任期，未提交的日志条目被删除。',
  },
  'follower-dies': {
    situation: '一个跟随者停机时，领导者提交了两条命令。',
    lesson: '跟随者重启后，领导者补发缺少的条目；如果日志已压缩，则发送快照。',
  },
  'split-vote': {
    situation: '四台服务器，两个候选者同时竞选。',
    lesson: '选票分散时无人当选。随机的选举超时让一个候选者在之后的任期中先开始。',
  },
  'new-member': {
    situation: '第四台服务器先作为没有投票权的学习者加入，再被提升。',
    lesson: '学习者在计入多数派之前，已赶上日志。',
  },
  replication: {
    situation: '命令从领导者到达跟随者。使用 --die-at 时，领导者在途中崩溃。',
    lesson:
      '包括领导者在内的多数派落盘后，领导者就响应。崩溃之后，命令要么在所有服务器上执行，要么都不执行。',
  },
  'figure-8': {
    situation: 'Raft 论文的图 8：领导者更替之后，旧任期的条目才到达多数派。',
    lesson: '多数派上的条目被覆盖了。领导者只能对自己任期的条目计算副本数。',
  },
  'hung-disk': {
    situation: '领导者的磁盘挂起，而心跳不需要磁盘。',
    lesson: '领导者发现写入一直未完成，由另一台服务器成为领导者。',
  },
  'partial-cut': {
    situation: '领导者与服务器 3 之间断开，服务器 2 与两者都相通。',
    lesson: '服务器 2 仍能收到领导者的心跳，不给服务器 3 投票。链状网络保持一个领导者。',
  },
  'constrained-election': {
    situation: '只有服务器 3 与多数派相通，而它缺少一条日志。',
    lesson:
      'Raft 选不出领导者：服务器 3 得不到选票，其他服务器到不了多数派。Paxos 可以决定，因为提议者会学到缺少的值。',
  },
};

export const raftTexts = { en, zh } as const;
