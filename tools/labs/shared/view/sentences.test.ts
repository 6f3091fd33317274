import { expect, test } from '@jest/globals';
import { seededRandom } from '#protocols/seeded-random.js';
import { parseActions } from '#simulator/group/action.js';
import { commitGroup } from '../../commit/view/commit-group.js';
import { simulation as paxos } from '../../paxos/view/paxos-simulation.js';
import { simulation as raft } from '../../raft/view/raft-simulation.js';
import { record, sentenceOf } from './record.js';
import { runsAll } from '../../../../tests/support/run/runs-all.js';

// Each sentence that narrates a simulation step claims that something happened. The simulation derives the sentence
// from the effects of a single event in one process. This test checks the claim independently, against the whole
// history: all network messages, the event log, and the states before and after the step.

/**
 * Collects the messages, events and states against which the claim of `step` is checked for the process `who`. `index`
 * is the frame that shows the state right after that process handled the step's event.
 */
function evidenceOf({ frames, steps, messages, events }, step, who, index) {
  const [before, after] = [frames[index - 1], frames[index]];
  const all = messages.slice(0, after.messageCount);
  const history = events.slice(0, after.eventCount);
  const turn = history.slice(before.eventCount);
  const arrived = all.filter((one) => one.arrivesAtMs <= after.atMs + 0.0005 && one.lostAtMs === undefined);
  const received = arrived
    .filter(({ to }) => to === who)
    .sort((one, other) => one.arrivesAtMs - other.arrivesAtMs);
  const cause = turn.find(({ kind }) => kind === 'received');
  return {
    ...{
      ...step,
      who,
      steps,
      all,
      history,
      received,
      frame: after,
      nowMs: after.atMs,
      values: step.value?.split(', '),
    },
    earlier: history.slice(0, before.eventCount),
    was: before.members.get(who),
    is: after.members.get(who),
    sent: all.slice(before.messageCount),
    got: cause && received.findLast(({ from }) => from === cause.from),
    did: (wanted) => turn.some((event) => matches(event, { process: who, ...wanted })),
  };
}

const matches = (one, wanted) =>
  one !== undefined && Object.entries(wanted).every(([key, value]) => one[key] === value);
const sends = ({ sent }, wanted) => sent.some((one) => matches(one, wanted));
const sendersOf = (messages, wanted) =>
  new Set(messages.filter((one) => matches(one, wanted)).map(({ from }) => from)).size;
const timerEnds = ({ was, nowMs }) => Math.abs(was.timer.untilMs - nowMs) < 0.1;
const pairOf = ({ who, other }) => (who < other ? `${who} ${other}` : `${other} ${who}`);
const texts = ({ log }) => log.map(({ text }) => text);

const commonClaims = {
  stop: (e) => e.was.isRunning && !e.is.isRunning,
  restart: (e) => e.did({ kind: 'restarted' }),
  blank: (e) => e.did({ kind: 'restarted' }) && e.is.log.length === 0,
  cut: (e) => e.is.isCut,
  join: (e) => !e.is.isCut,
  unlink: (e) => e.frame.unlinked.includes(pairOf(e)),
  link: (e) => !e.frame.unlinked.includes(pairOf(e)),
  lose: (e) =>
    e.all.some(
      ({ from, to, lostAtMs }) => from === e.other && to === e.who && Math.abs(lostAtMs - e.nowMs) < 0.1,
    ),
};

/** True if `count` is a majority of the voting servers. The server that joins in `new-member` cannot vote at first. */
const isServerMajority = ({ frame }, count) =>
  count > [...frame.members.values()].filter(({ state }) => !state[0].startsWith('has no vote')).length / 2;
const hasVotes = (e, isPreVote) =>
  isServerMajority(
    e,
    1 + sendersOf(e.received, { type: 'vote', term: e.number, isPreVote, isGranted: true }),
  );
const asksPreVotes = (e) => sends(e, { type: 'vote-request', isPreVote: true, term: e.number });
const refuses = (e) =>
  sends(e, { to: e.other, isGranted: false }) || sends(e, { to: e.other, isMatch: false });
const hasLed = (e, name) =>
  e.history.some((one) => matches(one, { process: name, step: 'elected', number: e.is.term }));
const stepsDown = (e) => e.was.role === 'leader' && e.is.role === 'follower';
const leaderCommitted = (e, value) => e.earlier.some((one) => matches(one, { step: 'committed', value }));
const heardLeader = (e, minTerm = e.is.term) =>
  e.received.some(
    ({ type, term, arrivesAtMs }) =>
      /^(append|install-snapshot)$/.test(type) && term >= minTerm && arrivesAtMs > e.nowMs - 99.9,
  );

const raftClaims = {
  silent: (e) => !heardLeader(e),
  timeout: (e) => timerEnds(e) && asksPreVotes(e),
  retries: (e) => timerEnds(e) && asksPreVotes(e) && e.was.role.endsWith('candidate'),
  campaigns: asksPreVotes,
  runs: (e) => hasVotes(e, true) && matches(e.is, { role: 'candidate', term: e.number }),
  votes: (e) => {
    const votes = e.all.filter((one) =>
      matches(one, { from: e.who, term: e.number, isPreVote: false, isGranted: true }),
    );
    return votes.length > 0 && votes.every(({ to }) => to === e.other);
  },
  voted: (e) =>
    refuses(e) &&
    (e.all.some(
      (one) => matches(one, { from: e.who, term: e.number, isPreVote: false }) && one.isGranted !== false,
    ) ||
      e.received.some((one) => matches(one, { type: 'append', term: e.number })) ||
      // A server whose disk hangs may already have voted for itself or for another candidate. No message shows that
      // vote, because the server cannot send it before it is on disk.
      matches(e.was, { role: 'candidate', term: e.number }) ||
      e.steps.some(({ kind, who, other }) => kind === 'cannotVote' && who[0] === e.who && other !== e.other)),
  oldLog: (e) => {
    const [term, index] = [e.is.log.at(-1).number ?? e.is.last.term, e.is.log.length];
    const last = e.got?.last;
    return refuses(e) && (last?.term < term || (last?.term === term && last.index < index));
  },
  oldTerm: (e) => refuses(e) && e.is.term === e.number && e.got?.term <= e.number,
  ignores: (e) => e.sent.length === 0 && (e.is.role === 'leader' || heardLeader(e, 0)),
  cannotVote: (e) =>
    e.sent.length === 0 && e.steps.some(({ kind, who }) => kind === '/hang-disk' && who[0] === e.who),
  elected: (e) => hasVotes(e, false) && e.is.role === 'leader' && texts(e.is).at(-1) === 'no-op',
  heartbeat: (e) => hasLed(e, e.other) && Math.abs(e.is.timer?.fromMs - e.nowMs) < 0.1,
  command: (e) => e.is.role === 'leader' && matches(e.is.log.at(-1), { text: e.value, isCommitted: false }),
  notLeader: (e) => e.is.role !== 'leader' && e.is.log.length === e.was.log.length,
  stores: (e) => hasLed(e, e.other) && texts(e.is)[e.was.log.length] === e.value,
  commits: (e) => {
    const index = e.is.log.findLastIndex(({ isCommitted }) => isCommitted);
    const copies = [...e.frame.members.values()].filter(({ log }) => log[index]?.number === e.is.term);
    return (
      isServerMajority(e, copies.length) && e.values.every((value) => e.did({ step: 'committed', value }))
    );
  },
  applies: (e) => e.values.every((value) => e.did({ step: 'committed', value }) && leaderCommitted(e, value)),
  mismatch: (e) => hasLed(e, e.other) && refuses(e),
  removes: (e) =>
    hasLed(e, e.other) &&
    e.values.every(
      (value) => texts(e.was).includes(value) && (/no-op|members/.test(value) || !leaderCommitted(e, value)),
    ),
  snapshot: (e) => hasLed(e, e.other) && e.did({ step: 'learned' }),
  stepsDown: (e) => stepsDown(e) && e.is.term === e.number && e.number > e.was.term,
  noQuorum: (e) =>
    stepsDown(e) &&
    !isServerMajority(
      e,
      1 +
        sendersOf(
          e.received.filter(({ arrivesAtMs }) => arrivesAtMs > e.nowMs - 99.9),
          { type: 'appended', term: e.is.term },
        ),
    ),
  handsOver: (e) => stepsDown(e) && sends(e, { type: 'timeout-now' }),
  takesOver: (e) => e.got.type === 'timeout-now' && matches(e.is, { role: 'candidate', term: e.number }),
  '/hang-disk': (e) => e.is.isRunning && e.sent.length === 0,
  '/compact': (e) => e.is.log.every(({ text, isCommitted }) => isCommitted === (text === '…')),
  '/add': (e) => e.is.role === 'leader' && texts(e.is).at(-1) === 'members',
  '/promote': (e) => e.is.role === 'leader' && texts(e.is).at(-1) === 'members',
};

const isAcceptorMajority = ({ frame }, count) =>
  count > [...frame.members.keys()].filter((name) => name.startsWith('acceptor')).length / 2;
const hasPromises = (e) =>
  isAcceptorMajority(e, sendersOf(e.received, { kind: 'promise', number: e.number }));
const prepares = (e) => sends(e, { kind: 'prepare', number: e.number });
const proposes = (e) => e.values.every((value) => sends(e, { kind: 'accept', number: e.number, value }));
const ownSteps = (e) => e.history.filter(({ process, kind }) => process === e.who && kind === 'consensus');
const sawHigher = (e) => ownSteps(e).some(({ number }) => number > e.number);

const paxosClaims = {
  prepares,
  reads: prepares,
  retries: (e) => prepares(e) && timerEnds(e),
  outbids: (e) => prepares(e) && e.got.kind === 'rejected' && e.number > e.got.number,
  backsOff: (e) => matches(e.got, { kind: 'rejected', number: e.number }) && e.sent.length === 0,
  promises: (e) =>
    e.did({ step: 'promised', number: e.number }) && sends(e, { kind: 'promise', to: e.other }),
  reports: (e) =>
    e.did({ step: 'promised', number: e.number }) && e.values.every((value) => texts(e.is).includes(value)),
  answersOld: (e) => sawHigher(e) && sends(e, { kind: 'promise', number: e.number }),
  ignoresOld: (e) => sawHigher(e) && e.sent.length === 0,
  proposes: (e) => hasPromises(e) && proposes(e),
  adopts: (e) => {
    const reported = e.received.flatMap(({ number, accepted = [] }) => (number === e.number ? accepted : []));
    return (
      hasPromises(e) &&
      proposes(e) &&
      e.other.split(', ').every((one) => reported.some(({ value }) => value === one))
    );
  },
  countsOld: (e) => !hasPromises(e) && proposes(e),
  skipsPrepare: (e) => e.got === undefined && proposes(e),
  accepts: (e) => e.did({ step: 'accepted', number: e.number, value: e.value }),
  rejects: (e) => sawHigher(e) && sends(e, { kind: 'rejected', number: e.number }),
  keeps: (e) => e.sent.length === 0 && e.was.log.length > 0 && texts(e.is).join() === texts(e.was).join(),
  chosen: (e) =>
    texts(e.is).includes(e.value) &&
    isAcceptorMajority(e, sendersOf(e.received, { kind: 'accepted', number: e.number })),
  learned: (e) =>
    isAcceptorMajority(e, sendersOf(e.all, { kind: 'accepted', number: e.number })) &&
    texts(e.is).includes(e.value),
  read: (e) => e.did({ step: 'read', value: e.value }) && e.sent.length === 0,
};

const asks = (e) => e.other.split(', ').every((to) => sends(e, { to, phase: e.value }));
const yesVotes = (messages) =>
  sendersOf(
    messages.filter(({ phase }) => /^(prepare|try|can-commit)$/.test(phase)),
    { kind: 'done' },
  );
const servicesIn = ({ frame }, pattern) =>
  [...frame.members.values()].slice(2).filter(({ state }) => pattern.test(state[0])).length;
const changesTo = (state, mark) => (e) => e.did({ kind: 'did', state }) && e.is.mark === mark;
const hasLogged = (e, pattern) =>
  e.history.some(({ kind, record }) => kind === 'logged' && pattern.test(record));

const commitClaims = {
  begins: (e) => asks(e) && e.did({ record: 'begin' }),
  continues: (e) => asks(e) && e.got !== undefined,
  retries: (e) => asks(e) && e.got === undefined,
  decides: (e) => asks(e) && e.did({ kind: 'logged' }) && yesVotes(e.received) === 3,
  missesVote: (e) => asks(e) && e.did({ record: 'abort' }) && e.got === undefined,
  recovers: (e) => asks(e) && e.did({ kind: 'restarted' }),
  recoversToAbort: (e) => asks(e) && e.did({ kind: 'restarted' }) && !hasLogged(e, /commit/),
  ends: (e) =>
    servicesIn(e, e.value === 'committed' ? /committed|confirmed|did its step/ : /aborted|cancelled/) === 3,
  diverges: (e) => servicesIn(e, /aborted/) > 0 && servicesIn(e, /committed/) > 0,
  prepared: (e) => changesTo('prepared', 'locked')(e) && sends(e, { kind: 'done' }),
  tried: (e) => changesTo('tried', 'reserved')(e) && sends(e, { kind: 'done' }),
  applied: changesTo('applied'),
  'pre-committed': (e) => changesTo('pre-committed', 'locked')(e) && yesVotes(e.all) === 3,
  committed: (e) => changesTo('committed')(e) && e.was.mark === 'locked',
  confirmed: (e) => changesTo('confirmed')(e) && e.was.mark === 'reserved',
  aborted: changesTo('aborted'),
  cancelled: changesTo('cancelled'),
  commitsAlone: (e) => timerEnds(e) && e.is.state[0] === 'committed' && yesVotes(e.all) === 3,
  abortsAlone: (e) => timerEnds(e) && e.is.state[0] === 'aborted' && e.is.mark === undefined,
  repeats: (e) => sends(e, { kind: 'done' }) && e.is.state === e.was.state,
  refuses: (e) => sends(e, { kind: 'refused' }) && /aborted|cancelled|committed/.test(e.was.state[0]),
  unknown: (e) => e.nowMs >= 2_000 && e.is.outcome === 'timeout' && sends(e, { kind: 'order' }),
  bought: (e) => e.is.outcome === 'success',
  rejected: (e) => e.is.outcome === 'failure',
};

/** Returns random user actions: dropping messages, stopping and starting processes, and sending a command. */
function randomActions(simulation, { frames, messages, untilMs }, seed) {
  const random = seededRandom(seed);
  const pick = (items) => items[Math.floor(random() * items.length)];
  const actions = Array.from({ length: 1 + (seed % 3) }, () => {
    const [member, { id, sentAtMs }] = [pick([...frames.at(-1).members.keys()]), pick(messages)];
    const atMs = sentAtMs + 0.5;
    return [
      { atMs, verb: 'drop', message: id },
      ...(random() < 0.6
        ? [
            { atMs, verb: 'stop', member },
            { atMs: atMs + (random() * untilMs) / 2, verb: 'start', member },
          ]
        : []),
      ...(simulation.takesCommands ? [{ atMs: atMs + 1, verb: 'request', member, value: `y=${id}` }] : []),
    ];
  });
  return actions.flat().sort((one, other) => one.atMs - other.atMs);
}

/**
 * Isolates the leader server-1 while server-2 starts an election. server-1 is reconnected before it notices that it has
 * lost its majority, so it learns of the newer term while it still considers itself the leader.
 */
const deposed = parseActions('262 cut server-1; 375 request server-2 /campaign; 415 join server-1');

/**
 * Yields recordings of every variant (act) of every scenario, for many seeds and lab parameters, both with and without
 * random user actions.
 */
function* runsOf(simulation, seeds) {
  for (const scenario of simulation.scenarios)
    for (let seed = 1; seed <= seeds; seed++) {
      const form = {
        seed,
        compacted: seed % 2 === 0,
        leader: seed % 2 === 0,
        dieAt: seed % 5,
        scheme: 1 + (seed % 3),
      };
      if (seed % 4 === 0) Object.assign(form, { acceptors: 3 + (seed % 7), learners: seed % 3 });
      const choice = { scenario, act: 0, actions: [], parameter: (name) => form[name]?.toString() };
      for (const act of new Set([0, ...simulation.actsOf(choice, 'en').keys()])) {
        const recording = record(simulation, { ...choice, act });
        const actions = randomActions(simulation, recording, seed);
        yield [{ scenario, act, form }, recording];
        yield [{ scenario, act, form, actions }, record(simulation, { ...choice, act, actions })];
        if (scenario === 'replication')
          yield [{ scenario, form, deposed }, record(simulation, { ...choice, actions: deposed })];
      }
    }
}

/**
 * True if the claim holds for the process `who` at the time of the step. A step that merges several processes has the
 * time of the last process, so the frames shortly before that time are checked too.
 */
function holds(claim, recording, step, who, frameMs) {
  const { frames } = recording;
  const fromMs = step.atMs - (step.who.length - 1) * 6 * frameMs;
  for (
    let index = frames.findIndex(({ atMs }) => atMs === step.atMs);
    frames[index].atMs >= Math.max(0.001, fromMs);
    index--
  ) {
    const isTurnOfWho = frames[index].members.get(who) !== frames[index - 1].members.get(who);
    if (isTurnOfWho && claim(evidenceOf(recording, step, who, index))) return true;
  }
  return false;
}

const seeds = runsAll ? 60 : 6;

test.each([
  ['Raft', raft, raftClaims],
  ['Paxos', paxos, paxosClaims],
  ['the commit protocols', commitGroup, commitClaims],
])('every step of %s has one true sentence in both languages', (_name, simulation, claims) => {
  const wrong = [];
  const told = new Set();
  for (const [run, { messages, events, ...rest }] of runsOf(simulation, seeds)) {
    const recording = {
      ...rest,
      messages: messages.map((one) => ({ ...one, ...one.message })),
      events: events.map(({ process, what }) => ({ process, ...what })),
    };
    recording.steps.forEach((step) => {
      told.add(step.kind);
      const [en, zh] = [sentenceOf(simulation, step, 'en'), sentenceOf(simulation, step, 'zh')];
      const isWhole =
        /^[^.]+\.$/.test(en) && /^[^。]+。$/.test(zh) && !/undefined|NaN|“”|  |#0|term 0 /.test(en + zh);
      const claim = claims[step.kind] ?? commonClaims[step.kind];
      if (!isWhole || !step.who.every((who) => holds(claim, recording, step, who, simulation.frameMs)))
        wrong.push(`${step.kind} at ${step.atMs} ms: ${en} ${JSON.stringify(run)}`);
    });
  }
  expect(wrong.slice(0, 8)).toEqual([]);
  expect(Object.keys(simulation.sentences).filter((kind) => !told.has(kind))).toEqual([]);
});
