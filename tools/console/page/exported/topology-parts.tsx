/** The components of the Topology screen that exist only in the exported page, which plays recordings. */
import type { JSX } from 'preact';
import { setParameters } from '../shell/address.js';
import { translations } from '../shell/language.js';
import { faults, frame } from '../shell/live.js';
import { takeovers } from '../topology/traffic.js';
import { chosenRun } from './recorded-console.js';

const texts = translations(
  {
    recording: 'Recording',
    runs: { '': 'Stage 10 with visitors', 'split-brain': 'Split brain', cure: 'Split brain: the fix' },
    choose: 'Choose a process to see its state.',
    phases: {
      'split-brain': "This shop is unsafe: the primary's lease ends by the primary's own wall clock.",
      cure: 'The fix: each process times the lease with its own monotonic clock.',
      partition: 'A partition cuts off the primary and one instance. The clock of the primary is set back.',
      twoPrimaries: 'Split brain: two primaries confirm orders. Those of side B will be lost.',
      noPrimary: 'The lease has expired, whatever the clock says. No primary accepts writes.',
      onePrimary: 'Side A has a new primary, and side B refuses orders. There is no split brain.',
      healed: 'The partition has healed. The former primary drops its data, and becomes a replica.',
    },
  },
  {
    recording: '录像',
    runs: { '': '阶段 10 与访客', 'split-brain': '脑裂', cure: '脑裂的解法' },
    choose: '选择一个进程，查看其状态。',
    phases: {
      'split-brain': '这家商店不安全：主库的租约按它自己的系统时钟到期。',
      cure: '解法：每个进程用自己的单调时钟为租约计时。',
      partition: '网络分区隔开了主库和一个实例，主库的时钟被回拨。',
      twoPrimaries: '脑裂：两个主库都在确认订单。B 侧的订单将会丢失。',
      noPrimary: '无论时钟怎么走，租约都已过期。此刻没有主库接受写入。',
      onePrimary: 'A 侧有了新主库，B 侧拒绝订单。没有发生脑裂。',
      healed: '分区已恢复。原主库丢弃自己的数据，成为副本。',
    },
  },
);

/** A drop-down list that selects the recording to play on the Topology screen. */
export function RecordingChoice(): JSX.Element {
  const t = texts();
  const choose = (name: string): void => setParameters({ recording: name || undefined, select: undefined });
  return (
    <select
      aria-label={t.recording}
      value={chosenRun() ?? ''}
      onChange={(event) => choose(event.currentTarget.value)}
    >
      {Object.entries(t.runs).map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

/** A caption that explains the current phase of a split-brain recording, derived from its leases and faults. */
export function RecordingCaption(): JSX.Element {
  const t = texts();
  const run = chosenRun();
  if (run === undefined) return <p class="observed muted">{t.choose}</p>;
  const phase = findPhase() ?? run;
  return (
    <p class="observed" role="status" data-phase={phase}>
      <b>{t.phases[phase]}</b>
    </p>
  );
}

/** Returns the current phase of the split-brain recording, or undefined before the network partition begins. */
function findPhase(): keyof ReturnType<typeof texts>['phases'] | undefined {
  const leases = frame.value?.nodes.map(({ lease }) => lease) ?? [];
  const primaries = leases.filter((lease) => lease === 'valid').length;
  if (faults.value.every(({ canLoseOrders }) => canLoseOrders))
    return primaries !== 1 || takeovers.value.length > 0 ? 'healed' : undefined;
  if (primaries > 1) return 'twoPrimaries';
  if (!leases.includes('expired')) return 'partition';
  return primaries === 0 ? 'noPrimary' : 'onePrimary';
}
