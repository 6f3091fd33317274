import type { Sentences, Words } from '../../shared/view/simulation.js';

export const raftRoles = {
  leader: ['leader', '领导者'],
  follower: ['follower', '跟随者'],
  candidate: ['candidate', '候选者'],
  'pre-candidate': ['wants to run', '准备竞选'],
  learner: ['has no vote', '无投票权'],
} satisfies Record<string, Words>;

export const raftLabels = {
  preVote: ['could I win?', '我能当选吗？'],
  'vote-request': ['vote for me', '请投我一票'],
  yes: ['yes', '同意'],
  no: ['no', '拒绝'],
  append: ['heartbeat', '心跳'],
  alive: ['heard', '收到'],
  stored: ['stored', '已保存'],
  'install-snapshot': ['snapshot', '快照'],
  'timeout-now': ['take over', '请接任'],
} satisfies Record<string, Words>;

export const raftSentences = {
  silent: ({ who, s }) => [
    `${who} hear${s} no leader for 100 ms, so an election may follow.`,
    `${who} 已有 100 ms 没有收到领导者的消息，可能发起选举。`,
  ],
  timeout: ({ who, number }) => [
    `The election timer of ${who} runs out, so it asks the others whether it could win term ${number} (a pre-vote).`,
    `${who} 的选举计时器到期，于是询问其他服务器自己能否在任期 ${number} 当选（预投票）。`,
  ],
  retries: ({ who, number }) => [
    `The election timer of ${who} runs out without a majority, so it asks the others whether it could win term ${number} (a pre-vote).`,
    `${who} 的选举计时器到期时仍没有得到多数票，于是询问其他服务器自己能否在任期 ${number} 当选（预投票）。`,
  ],
  campaigns: ({ who, number }) => [
    `The scenario makes ${who} ask the others whether it could win term ${number} (a pre-vote).`,
    `场景让 ${who} 询问其他服务器自己能否在任期 ${number} 当选（预投票）。`,
  ],
  runs: ({ who, number }) => [
    `A majority would vote for ${who}, so it starts term ${number} as a candidate and votes for itself.`,
    `多数派愿意投票给 ${who}，于是它成为任期 ${number} 的候选者，并投票给自己。`,
  ],
  votes: ({ who, s, other, number }) => [
    `${who} vote${s} for ${other}, and for no other server in term ${number}.`,
    `${who} 投票给 ${other}，在任期 ${number} 中不再投给其他服务器。`,
  ],
  voted: ({ who, s, other, number }) => [
    `${who} refuse${s} ${other} the vote, having chosen another server in term ${number}.`,
    `${who} 拒绝投票给 ${other}，因为在任期 ${number} 中已选择了其他服务器。`,
  ],
  oldLog: ({ who, s, other }) => [
    `${who} refuse${s} ${other} the vote, because the log of ${other} is behind.`,
    `${who} 拒绝投票给 ${other}，因为 ${other} 的日志较旧。`,
  ],
  oldTerm: ({ who, s, other, number }) => [
    `${who} refuse${s} ${other}, because term ${number} has already begun.`,
    `${who} 拒绝 ${other}，因为任期 ${number} 已经开始。`,
  ],
  ignores: ({ who, s, other }) => [
    `${who} still trust${s} the leader, and ignore${s} the election of ${other}.`,
    `${who} 仍然信任领导者，不理会 ${other} 的竞选。`,
  ],
  cannotVote: ({ who, other }) => [
    `${who} cannot answer ${other}, because its disk hangs.`,
    `${who} 的磁盘挂起，无法答复 ${other}。`,
  ],
  elected: ({ who, number }) => [
    `A majority has voted for ${who}, so it leads term ${number} and starts with an empty entry (no-op).`,
    `多数派已投票给 ${who}，它成为任期 ${number} 的领导者，并先写入一个空条目（no-op）。`,
  ],
  heartbeat: ({ who, s, other }) => [
    `${who} hear${s} a heartbeat of the leader ${other}, and restart${s} the election timer.`,
    `${who} 收到领导者 ${other} 的心跳，重置选举计时器。`,
  ],
  command: ({ who, value }) => [
    `A client sends “${value}” to the leader ${who}, which adds it to its log, not yet committed.`,
    `客户端把“${value}”发给领导者 ${who}，它写入日志，但尚未提交。`,
  ],
  notLeader: ({ who, value }) => [
    `A client sends “${value}” to ${who}, which refuses it because it is not the leader.`,
    `客户端把“${value}”发给 ${who}，它不是领导者，因此拒绝。`,
  ],
  stores: ({ who, s, other, value }) => [
    `${who} add${s} “${value}” from the leader ${other} to the log.`,
    `${who} 把领导者 ${other} 发来的“${value}”写入日志。`,
  ],
  commits: ({ who, value }) => [
    `A majority has stored “${value}”, so the leader ${who} commits it.`,
    `多数派已保存“${value}”，于是领导者 ${who} 提交它。`,
  ],
  applies: ({ who, s, value }) => [
    `${who} hear${s} that the leader has committed “${value}”.`,
    `${who} 得知领导者已提交“${value}”。`,
  ],
  mismatch: ({ who, other }) => [
    `${who} lacks the previous entry of the leader ${other}, and asks for earlier entries.`,
    `${who} 缺少领导者 ${other} 的前一个条目，请求更早的条目。`,
  ],
  removes: ({ who, other, value }) => [
    `${who} deletes “${value}”, never committed, because the log of the leader ${other} differs.`,
    `${who} 删除从未提交的“${value}”，因为领导者 ${other} 的日志与之不同。`,
  ],
  snapshot: ({ who, other }) => [
    `${who} catches up with a snapshot from the leader ${other}.`,
    `${who} 用领导者 ${other} 发来的快照追赶日志。`,
  ],
  stepsDown: ({ who, other, number }) => [
    `${who} hears of term ${number} from ${other}, so it steps down as leader.`,
    `${who} 从 ${other} 得知任期 ${number}，于是不再担任领导者。`,
  ],
  noQuorum: ({ who }) => [
    `${who} hears no majority for 100 ms, so it steps down as leader.`,
    `${who} 已有 100 ms 没有收到多数派的消息，于是不再担任领导者。`,
  ],
  handsOver: ({ who }) => [
    `${who} cannot write for 100 ms, so it steps down and asks another server to take over.`,
    `${who} 已有 100 ms 无法写入，于是不再担任领导者，并请其他服务器接任。`,
  ],
  takesOver: ({ who, number }) => [
    `The leader asks ${who} to take over, so it starts term ${number} as a candidate.`,
    `领导者请 ${who} 接任，于是它成为任期 ${number} 的候选者。`,
  ],
  '/hang-disk': ({ who }) => [`The disk of ${who} hangs.`, `${who} 的磁盘挂起。`],
  '/compact': ({ who }) => [
    `${who} replaces its committed entries with a snapshot.`,
    `${who} 用快照替换已提交的条目。`,
  ],
  '/add': ({ who, other }) => [
    `The leader ${who} adds ${other} as a learner, which has no vote.`,
    `领导者 ${who} 把 ${other} 加为没有投票权的学习者。`,
  ],
  '/promote': ({ who, other }) => [
    `The leader ${who} gives ${other} a vote.`,
    `领导者 ${who} 给予 ${other} 投票权。`,
  ],
} satisfies Sentences;
