import { useSignal } from '@preact/signals';
import type { RunKind } from '#contract/console/run-kinds.js';
import type { RunState } from '#contract/console/runs.js';
import { RecordingButton, RecordingMark } from '../parts/recording.js';
import { holdPage, useCue } from '../present/use-cue.js';
import { EarlierRuns } from '../runs/earlier-runs.js';
import { reasonAgainst, RunControls } from '../runs/run-controls.js';
import { latestRunOf, runOf } from '../runs/run-store.js';
import { parameter, setParameters } from '../shell/address.js';
import { activeRun } from '../shell/live.js';
import { GeneralPicture } from './general-picture.js';
import { LabHeader } from './lab-header.js';
import type { LabView } from './lab-view.js';
import { viewOf } from './lab-views.js';
import { Steps } from './steps.js';
import { hasRecording, useRecordedRun } from './use-recorded-run.js';
import { Verdicts } from './verdicts.js';
import { isExported } from '../shell/exported.js';

/** One lab: its question, its form, its steps, and its figures as they arrive. */
export function LabPage({ kind }: { readonly kind: RunKind }) {
  const view = viewOf(kind);
  const t = view.texts();
  const recorded = useRecordedRun(kind.id);
  const run = recorded?.run ?? latestRunOf(kind.id);
  const beside = useSignal<string | undefined>(undefined);
  const other = runOf(beside.value);
  // The remote control waits for a live run. If that run is impossible, slow or fails, its recording takes over.
  const isLive = activeRun.value?.kind === kind.id;
  const needsRecording = parameter('press') === 'run' && (isExported || reasonAgainst(kind) !== undefined);
  const play = (): void => setParameters({ recording: '', press: undefined });
  useCue(hasRecording(kind.id) && recorded === undefined && (isLive ? holdPage : needsRecording && play));
  useCue(recorded?.skip ?? false);
  return (
    <div class="lab">
      <LabHeader {...t} />
      <RunControls kind={kind} names={t}>
        {hasRecording(kind.id) && (
          <RecordingButton isFirst={!activeRun.value && reasonAgainst(kind) !== undefined} />
        )}
        {view.Link !== undefined && <view.Link />}
      </RunControls>
      {recorded !== undefined && !isExported && (
        <RecordingMark
          recordedAt={new Date(recorded.run.startedAtMs).toISOString()}
          reason={recorded.reason}
        />
      )}
      {(!isExported || hasRecording(kind.id)) && <Steps codes={kind.steps} run={run} texts={t.steps} />}
      <div class={other === undefined ? 'results' : 'results compared'}>
        <Result view={view} run={run} />
        {other !== undefined && <Result view={view} run={other} />}
      </div>
      <EarlierRuns kind={kind} latest={latestRunOf(kind.id)} beside={beside} />
    </div>
  );
}

function Result({
  view: { Picture = GeneralPicture, texts: names },
  run,
}: {
  readonly view: LabView;
  readonly run: RunState | undefined;
}) {
  return (
    <section class="result">
      <Picture events={run?.events ?? []} />
      {run !== undefined && <Verdicts run={run} texts={names().verdicts} />}
    </section>
  );
}
