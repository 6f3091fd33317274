import type { Member } from '#protocols/consensus/member.js';
import type { Incident, MemberState } from '#simulator/group/group.js';
import { runGroup } from '#simulator/group/run-group.js';
import {
  memberName,
  wordsIn,
  type Choice,
  type Frame,
  type Language,
  type Recording,
  type Sentences,
  type Simulation,
  type Step,
} from './simulation.js';

type Told = Omit<Step, 'atMs'>;

/** Equal steps of several processes are narrated in one sentence only if they are at most this many `frameMs` apart. */
const maxSharedFrames = 6;
/** After a user's last action, the run continues for this many `frameMs`, so that the user sees the consequences. */
const framesAfterAction = 450;
/** The longest run, in multiples of `frameMs`. Without a limit, a URL with a very late action could freeze the page. */
const maxFrames = 5_000;

const englishList = new Intl.ListFormat('en-GB');

/**
 * Templates for narrating the faults and recoveries that can occur in every simulation, in English and Chinese. In the
 * template `lose`, `value` is the label of the lost message, `other` its sender, and `who` its recipient.
 */
const commonSentences: Sentences = {
  stop: ({ who, s }) => [`${who} crash${s && 'es'}.`, `${who} 崩溃。`],
  restart: ({ who, s }) => [`${who} restart${s} from the data on disk.`, `${who} 根据磁盘上的数据重启。`],
  blank: ({ who, s }) => [`${who} restart${s} with an empty disk.`, `${who} 重启，磁盘上没有任何数据。`],
  cut: ({ who }) => [`The network cuts ${who} off.`, `${who} 与网络断开。`],
  join: ({ who }) => [`The network reaches ${who} again.`, `${who} 恢复网络连接。`],
  unlink: ({ who, other }) => [`${other} can no longer reach ${who}.`, `${other} 与 ${who} 的连接断开。`],
  link: ({ who, other }) => [`${other} can reach ${who} again.`, `${other} 与 ${who} 的连接恢复。`],
  lose: ({ who, other, value }) => [
    `The message “${value}” from ${other} does not reach ${who}.`,
    `${other} 发出的消息“${value}”没有到达 ${who}。`,
  ],
};

/** Runs the chosen scenario to its end, and returns every state and step of the run. */
export function record(simulation: Simulation, choice: Choice): Recording {
  const { frameMs } = simulation;
  const setup = simulation.setUp(choice);
  const { group } = setup;
  const members = new Map<string, Member<unknown>>();
  const frames: Frame[] = [];
  const steps: Step[] = [];
  const repeated = new Set<string>();
  let lastUs = 0;

  /** Adds a frame in which only the process `name` differs from the previous frame. */
  const addFrame = (name: string, isFirstStart = false): Frame => {
    if (!isFirstStart) lastUs = Math.max(lastUs + 1, Math.round(group.nowMs * 1_000));
    const state = group.states.get(name) as MemberState;
    const view = setup.viewOf(name, members.get(name) as Member<unknown>, state);
    const frame = {
      atMs: lastUs / 1_000,
      members: new Map(frames.at(-1)?.members).set(name, { ...view, ...state }),
      unlinked: [...group.unlinked],
      messageCount: group.messages.length,
      eventCount: group.events.length,
    };
    frames.push(frame);
    return frame;
  };
  const addStep = (told: Told | undefined, mayRepeat: boolean): void => {
    if (told === undefined || (mayRepeat && repeated.has(JSON.stringify(told)))) return;
    repeated.add(JSON.stringify(told));
    const step = { ...told, atMs: lastUs / 1_000 };
    const index = findSharedStep(simulation, steps, step);
    const earlier = index < 0 ? [] : steps.splice(index, 1).flatMap(({ who }) => who);
    steps.push({ ...step, who: [...earlier, ...step.who].sort() });
  };

  group.onIncident = (incident) => {
    addFrame(
      'other' in incident ? incident.other : 'member' in incident ? incident.member : incident.message.to,
    );
    if (incident.verb !== 'lose') repeated.clear();
    addStep(tellIncident(simulation, incident), true);
  };
  const lastActionMs = (choice.actions.at(-1)?.atMs ?? -Infinity) + framesAfterAction * frameMs;
  const untilMs = Math.min(maxFrames * frameMs, Math.max(setup.untilMs, Math.ceil(lastActionMs)));
  runGroup(group, setup.newMember, untilMs, (turn, member) => {
    const { member: name, event } = turn;
    const before = frames.at(-1)?.members.get(name);
    members.set(name, member);
    const after = addFrame(name, before === undefined).members.get(name);
    if (before === undefined || after === undefined) return;
    if (event.kind === 'started') repeated.clear();
    const restart = event.kind === 'started' && { kind: event.records.length > 0 ? 'restart' : 'blank' };
    const facts = simulation.tell(turn, before, after, group) ?? restart;
    if (facts !== false) addStep({ ...facts, who: [name] }, simulation.repeating.includes(facts.kind));
  });
  // Each frame is at least a microsecond later than the previous frame, so the last frames can lie after `untilMs`.
  // Extend the recording to include them.
  const endMs = Math.max(untilMs, lastUs / 1_000 + 0.001);
  return { frames, steps, messages: group.messages, events: group.events, untilMs: endMs };
}

function tellIncident(simulation: Simulation, incident: Incident<unknown>): Told | undefined {
  if ('other' in incident) return { kind: incident.verb, who: [incident.other], other: incident.member };
  if ('member' in incident) return { kind: incident.verb, who: [incident.member] };
  const { from, to, message } = incident.message;
  if (incident.verb === 'lose' && simulation.hidesLosses === true) return undefined;
  return { kind: 'lose', who: [to], other: from, label: simulation.labelOf(message) };
}

/** Returns the index of a recent step that differs from `step` only in its process, or -1 if there is none. */
function findSharedStep({ shared, frameMs }: Simulation, steps: readonly Step[], step: Step): number {
  const factsOf = (one: Step): string => JSON.stringify({ ...one, who: 0, atMs: 0 });
  const isRecent = ({ atMs }: Step): boolean => step.atMs - atMs <= maxSharedFrames * frameMs;
  const isRoutine = ({ kind }: Step): boolean => kind === 'lose' || shared.includes(kind);
  if (!isRoutine(step) && !(step.kind in commonSentences)) return -1;
  const index = steps.findLastIndex((one) => isRecent(one) && factsOf(one) === factsOf(step));
  const names = [...(steps[index]?.who ?? []), ...step.who];
  // Merging moves the earlier step forward to the time of `step`. To keep causes before their effects, the steps in
  // between must all be routine (lost messages, or kinds listed in `shared`), and must belong to other processes.
  const mayPass = (one: Step): boolean => isRoutine(one) && !one.who.some((name) => names.includes(name));
  return new Set(names).size === names.length && steps.slice(index + 1).every(mayPass) ? index : -1;
}

export function sentenceOf({ sentences }: Simulation, step: Step, language: Language): string {
  const { kind, who, other = '', value = '', number = 0, label } = step;
  const listOf = (items: readonly string[]): string => {
    const names = items.map((name) => memberName(name, language));
    return language === 'en' ? englishList.format(names) : names.join('、');
  };
  // A long list names the role once: "acceptor-1, 2, 3 and 4".
  const names = who.map((name, index) =>
    who.length > 3 && index > 0 ? name.replace(who[index - 1]?.replace(/\d+$/, '') ?? '', '') : name,
  );
  const words = (sentences[kind] ?? commonSentences[kind])?.({
    kind,
    number,
    who: listOf(names),
    other: listOf(other.split(', ')),
    value: label === undefined ? listOf(value.split(', ')) : wordsIn(label, language),
    s: who.length === 1 ? 's' : '',
  });
  return words === undefined ? kind : wordsIn(words, language);
}

/** Returns the state of the processes at a time, and the messages that are in flight then. */
export function momentOf({ frames, messages }: Recording, atMs: number): Frame & Pick<Recording, 'messages'> {
  const frame = frames.findLast((one) => one.atMs <= atMs) as Frame;
  // The comparison below allows one microsecond, because frame times are rounded to microseconds.
  const inFlight = messages
    .slice(0, frame.messageCount)
    .filter(({ arrivesAtMs, lostAtMs = arrivesAtMs }) => lostAtMs > atMs + 0.001);
  return { ...frame, messages: inFlight };
}
