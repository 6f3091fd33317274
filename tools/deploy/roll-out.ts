// Helm changes all workloads at once. So each changed workload of Helm's own rendering is applied first, and `helm upgrade`
// then records them as one revision. An interruption leaves nothing paused or locked, and a broken version gets no revision.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Failure } from '#client/failure.js';
import { mergeValues } from '#launcher/plan/values/mapping.js';
import { releaseName, type HelmRelease } from './helm-release.js';
import { planRollout } from './rollout-plan.js';
import type { Workload } from './rollout-state.js';
import type { Shell, Words } from './shell.js';
import { BrokenPod, waitForPods } from './wait-for-pods.js';

/** What Helm would apply, and what the cluster has now. */
interface Preview {
  readonly manifest: string;
  /** The rendered NOTES.txt. */
  readonly notes: string;
  /** The name of a Job that must run before any workload changes. */
  readonly hook: string | undefined;
  /** False under Helm 3, and under Helm 4 for a release that Helm 3 has installed. */
  readonly appliesOnServer: boolean;
  /** The manifest of Helm's current revision. Empty if the shop is not installed. */
  readonly recorded: string;
  readonly live: readonly Workload[];
}

/** The parts of Helm's dry run that deploy reads. */
interface DryRun {
  readonly manifest: string;
  readonly info?: { notes?: string };
  readonly hooks?: readonly { name: string; events: string[] }[];
  readonly apply_method?: string;
}

/** Lets Helm check and render an upgrade. */
export async function previewUpgrade(
  shell: Shell,
  release: HelmRelease,
  upgrade: Words,
  isInstalled: boolean,
): Promise<Preview> {
  // Helm's validation would take another second, and the API server validates each object that is applied.
  const dryRun = [...upgrade, '--disable-openapi-validation', '--dry-run=server'];
  const {
    manifest,
    info,
    hooks,
    apply_method: applyMethod,
  } = await shell.progress
    .step('check the values', () => shell.readJson<DryRun>(dryRun))
    .catch((cause: Error) => {
      throw new Failure(`${cause.message}\nThis was only Helm's dry run, so the shop is unchanged.`, {
        cause,
      });
    });
  return {
    manifest,
    notes: info?.notes ?? '',
    hook: hooks?.find(({ events }) => events.includes('pre-upgrade'))?.name,
    appliesOnServer: applyMethod === 'ssa',
    recorded: isInstalled ? await release.readManifest() : '',
    live: isInstalled ? await release.listWorkloads() : [],
  };
}

/** Replaces one workload after the other. @throws Failure at the first workload that does not become ready */
export async function rollOut(
  shell: Shell,
  release: HelmRelease,
  preview: Preview,
  folder: string,
): Promise<void> {
  if (preview.recorded === '') return;
  const { steps, wholeBecause } = preview.hook
    ? { steps: [], wholeBecause: `${preview.hook} must run first` }
    : planRollout(preview.recorded, preview.manifest, preview.live);
  if (wholeBecause) shell.progress.line(`Helm applies this change in one step, because ${wholeBecause}.`);
  const apply = async (title: string, workload: Workload): Promise<void> => {
    const file = join(folder, `${workload.metadata.name}.json`);
    const { content, words } = (preview.appliesOnServer ? asApply : asPatch)(workload, file);
    writeFileSync(file, JSON.stringify(content, null, 2));
    // With another field manager, Helm 4 would refuse the next change of these fields as a conflict.
    await shell.run(title, release.kubectl(...words, '--field-manager', 'helm'));
    await waitForPods(shell, release, workload);
  };
  const names = steps.map(({ component }) => component);
  if (steps.length > 1) shell.progress.line(`Replacing, one after the other: ${names.join(', ')}.`);
  for (const [index, { component, wanted, recorded }] of steps.entries()) {
    try {
      await apply(`update ${component}`, wanted);
    } catch (cause) {
      if (!(cause instanceof Failure)) throw cause;
      const lines = [cause.message, `The rollout has stopped at ${component}, and Helm has no new revision.`];
      // A pod that is only slow stays.
      if (cause instanceof BrokenPod)
        await apply(`restore ${component}`, recorded).then(
          () => lines.push(`${component} runs the version of Helm's current revision again.`),
          () => lines.push(`${component} could not be restored.`),
        );
      if (index > 0) lines.push(`Already replaced: ${names.slice(0, index).join(', ')}.`);
      throw new Failure(lines.join('\n'), { cause });
    }
  }
}

/** Runs Helm's upgrade. @param hook the Job that runs first, whose failure Helm reports without its reason */
export async function applyChart(
  shell: Shell,
  release: HelmRelease,
  upgrade: Words,
  hook: string | undefined,
): Promise<void> {
  await shell
    .run(hook ? 'carry the data along, and apply the chart' : 'apply the chart', upgrade)
    .catch(async (cause: Error) => {
      const log = hook && (await shell.tryRead(release.kubectl('logs', `job/${hook}`, '--tail', '1')));
      if (!log || cause.message.includes(log.trim())) throw cause;
      throw new Failure(`${cause.message}\nThe log of ${hook} ends with:\n${log.trim()}`, { cause });
    });
}

/** The arguments of kubectl that change a workload, and the content of the file that they name. */
interface Change {
  readonly content: unknown;
  readonly words: Words;
}

function asApply(workload: Workload, file: string): Change {
  const annotations = {
    'meta.helm.sh/release-name': releaseName,
    'meta.helm.sh/release-namespace': releaseName,
  };
  return {
    content: mergeValues({ ...workload }, { metadata: { annotations } }),
    words: ['apply', '--filename', file, '--server-side', '--force-conflicts'],
  };
}

/** An apply on the server cannot remove a field that Helm has written from the client, so this replaces the pods' template. */
function asPatch({ kind, metadata, spec }: Workload, file: string): Change {
  return {
    content: [{ op: 'replace', path: '/spec/template', value: spec.template }],
    words: ['patch', `${kind.toLowerCase()}/${metadata.name}`, '--type', 'json', '--patch-file', file],
  };
}
