/**
 * Gives volumes to a release that was installed without them. Kubernetes cannot add volumes to a StatefulSet, so the data
 * passes through a backup. A ConfigMap names that backup from before the servers are deleted until the data is back, so
 * a repetition never overwrites the only copy, and never restores over newer orders.
 */
import { resolve } from 'node:path';
import { z } from 'zod';

import type { Progress } from '#bootstrap/shared/progress.mjs';
import type { ControlClient } from '#client/control-client.js';
import { Failure } from '#client/failure.js';
import { waitFor } from '#client/wait-for.js';
import { chartFolder } from '#launcher/repository.js';
import type { Backup } from '../backup.js';
import { openBackup } from '../open-backup.js';
import { applyOperatorSettings, readOperatorSettings, type OperatorSettings } from '../operator-settings.js';
import { restore, startTimeoutMs } from '../restore.js';
import { Shell, type Words } from '../shell.js';
import { checkTarget, writeBackup } from '../write-backup.js';
import { findContainerSource } from './container-shop.js';
import { containerRuns, patience } from './hold.js';
import { deleteTimeoutMs, type KubernetesShop, type Workload } from './kubernetes.js';
import { ContainerSite } from './restore-containers.js';

const noteSchema = z.object({
  id: z.string().default(''),
  /** Empty until the backup has been written. */
  file: z.string().default(''),
  isInstalled: z.enum(['yes', 'no']),
  /** `OperatorSettings` as JSON. The store and the record of the failover lose them with their pods. */
  settings: z.string().optional(),
});
type Note = z.infer<typeof noteSchema>;

const withVolumes = ['--set', 'persistence.enabled=true'];

export class VolumeMove {
  private readonly noteName: string;

  /** @param values further options of Helm, such as `--set persistence.size=5Gi` */
  constructor(
    private readonly shop: KubernetesShop,
    private readonly values: Words,
    private readonly progress: Progress,
  ) {
    this.noteName = `${shop.name}-move-to-volumes`;
  }

  /** @returns false if the release had volumes already */
  async run(path: string): Promise<boolean> {
    const { shop, progress } = this;
    let note = await this.readNote();
    if (note === undefined || note.file === '') {
      const servers = (await shop.listWorkloads()).filter(({ isPostgres }) => isPostgres);
      if (servers.length > 0 && servers.every(({ hasVolumes }) => hasVolumes)) {
        await this.removeNote();
        return false;
      }
      note = await this.closeAndSave(path, servers, note);
    }
    if (note.isInstalled === 'no') {
      const backup = await this.openOwnBackup(path, note);
      await this.replaceServers();
      const installed = { ...note, isInstalled: 'yes' } as const;
      await restore(new ContainerSite(await shop.open(), progress), backup, {
        progress,
        sources: [note.file],
        commandOf: (words) => `npx tristate --kube ${shop.namespace}/${shop.name} ${words.join(' ')}`,
        // The new servers have only what an interrupted run of this command has put there.
        confirm: () => Promise.resolve(),
        onInstalled: () => this.writeNote(installed),
        report: () => Promise.resolve(),
      });
    } else {
      const site = new ContainerSite(await shop.open(), progress);
      await site.start();
      await site.writeNote(undefined);
    }
    if (note.settings !== undefined) await this.applySettings(JSON.parse(note.settings) as OperatorSettings);
    await this.removeNote();
    return true;
  }

  private async closeAndSave(
    path: string,
    servers: readonly Workload[],
    begun: Note | undefined,
  ): Promise<Note> {
    const { shop, progress } = this;
    await checkTarget(path);
    const stage = await progress.step('check the release and the cluster', () => this.check());
    const read = async (): Promise<string> =>
      JSON.stringify(await readOperatorSettings(await shop.openControl()));
    const settings = begun === undefined ? await progress.step('read the settings', read) : begun.settings;
    await this.writeNote({ id: '', file: '', isInstalled: 'no', settings });
    progress.line('  The downtime begins now. If this command is interrupted, run it again.');
    await progress.step('stop the services', async () => {
      const services = (await shop.listWorkloads()).filter(
        ({ service }) => service !== undefined && service !== 'database-failover',
      );
      // At stage 9, the orders in flight need the other services to the end.
      await this.delete(services.filter(({ service }) => service === 'order'));
      await this.delete(services);
    });
    // The new servers must wait for the data, also in a release that does not remember that it had data.
    for (const { name } of servers)
      await shop.kubectl.run(['patch', 'configmap', name, '--patch', '{"data": {"had-data": "yes"}}']);
    const { backup, earlierFile } = await writeBackup(
      path,
      await findContainerSource(await shop.open(stage)),
      progress,
    );
    if (earlierFile !== undefined) progress.line(`  The earlier backup is now ${earlierFile}.`);
    const note = { id: backup.id ?? '', file: resolve(path), isInstalled: 'no', settings } as const;
    await this.writeNote(note);
    return note;
  }

  private async applySettings(settings: OperatorSettings): Promise<void> {
    let control: ControlClient | undefined;
    let reason = '';
    const attempt = async (report: (text: string) => void): Promise<boolean> => {
      try {
        await applyOperatorSettings((control ??= await this.shop.openControl()), settings);
        return true;
      } catch (error) {
        if (!(error instanceof Failure)) throw error;
        [reason = ''] = error.message.split('\n');
        report(reason);
        return false;
      }
    };
    await this.progress.step('apply the settings', async (report) => {
      if (!(await waitFor(() => attempt(report), { timeoutMs: startTimeoutMs, intervalMs: 2_000 })))
        throw new Failure(
          `The data is in place, but the settings are not. ${reason} Run this command again.`,
        );
    });
  }

  /** Finds every reason against the move while the shop still sells. @returns the stage */
  private async check(): Promise<number> {
    const { shop } = this;
    const installed = await this.helm('get', 'values', shop.name, '--all', '--output', 'json');
    const { stage } = z.object({ stage: z.object({ number: z.int() }) }).parse(JSON.parse(installed));
    const open = await shop.open(stage.number);
    const runs = await Promise.all(open.servers.map(containerRuns));
    const stopped = open.servers.find((_, index) => runs[index] !== true);
    if (stopped !== undefined) throw new Failure(`The container of ${stopped.name} does not run.`);
    await findContainerSource(open);
    const ofRelease = `app.kubernetes.io/instance=${shop.name}`;
    const claims = await shop.kubectl.run([
      'get',
      'persistentvolumeclaims',
      '--selector',
      ofRelease,
      '--output',
      'name',
    ]);
    if (claims.trim() !== '')
      throw new Failure(
        `An earlier release of this name has left volumes, whose data the new servers would open:\n${claims.trim()}`,
      );
    // As a new release, the chart checks the values and the storage class, and ignores the installed servers.
    const own = await this.helm('get', 'values', shop.name, '--output', 'json');
    const asNew = [
      'template',
      'move-to-volumes',
      chartFolder,
      '--dry-run=server',
      '--values',
      '-',
      '--set',
      'fullnameOverride=',
    ];
    await this.helmShell.run([...asNew, ...this.values, ...withVolumes], [own]);
    return stage.number;
  }

  private async openOwnBackup(path: string, { id, file }: Note): Promise<Backup> {
    const advice = `The move has begun, and ${file} has the shop's only data. Run the command again with that file.`;
    const backup = await openBackup([path], this.progress).catch((error: Error) => {
      throw new Failure(`${error.message}\n${advice}`);
    });
    if (backup.id !== id) throw new Failure(`${path} is another backup. ${advice}`);
    return backup;
  }

  private async replaceServers(): Promise<void> {
    const { shop, progress } = this;
    await progress.step('delete the servers without volumes', async () => {
      const workloads = await shop.listWorkloads();
      const hasServers = workloads.some(({ isPostgres, hasVolumes }) => isPostgres && hasVolumes);
      if (!hasServers) await this.delete(workloads.filter(({ hasVolumes }) => !hasVolumes));
    });
    await progress.step('helm upgrade', async () => {
      await this.discardPendingRevision();
      await this.helm(
        'upgrade',
        shop.name,
        chartFolder,
        '--reset-then-reuse-values',
        ...this.values,
        ...withVolumes,
      );
    });
    await progress.step('wait for the new servers', async () => {
      const { servers } = await shop.open();
      const allRun = async (): Promise<boolean> =>
        (await Promise.all(servers.map(containerRuns))).every(Boolean);
      if (!(await waitFor(allRun, { ...patience, intervalMs: 2_000 })))
        throw new Failure(
          `The new servers do not start. \`kubectl describe pods --namespace ${shop.namespace}\` has the cause. Then run this command again.`,
        );
    });
  }

  /** A killed Helm leaves its revision pending, which blocks each later upgrade. */
  private async discardPendingRevision(): Promise<void> {
    const selector = `owner=helm,name=${this.shop.name},status=pending-upgrade`;
    await this.shop.kubectl.run(['delete', 'secrets', '--selector', selector]);
  }

  private async delete(workloads: readonly Workload[]): Promise<void> {
    if (workloads.length === 0) return;
    const { kubectl, selector } = this.shop;
    const chosen = `${selector},app.kubernetes.io/component in (${workloads.map(({ component }) => component).join(',')})`;
    await kubectl.run(
      ['delete', 'statefulsets', '--selector', chosen, '--cascade=foreground'],
      deleteTimeoutMs,
    );
  }

  private async readNote(): Promise<Note | undefined> {
    const text = await this.shop.kubectl.run([
      'get',
      'configmap',
      this.noteName,
      '--ignore-not-found',
      '--output',
      'json',
    ]);
    return text.trim() === '' ? undefined : z.object({ data: noteSchema }).parse(JSON.parse(text)).data;
  }

  private async removeNote(): Promise<void> {
    await this.shop.kubectl.run(['delete', 'configmap', this.noteName, '--ignore-not-found']);
  }

  private async writeNote(data: Note): Promise<void> {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: this.noteName }, data };
    await this.shop.kubectl.run(['apply', '--filename', '-'], undefined, JSON.stringify(object));
  }

  private get helmShell(): Shell {
    const { namespace, context } = this.shop;
    return new Shell({
      name: 'helm',
      prefix: [
        'helm',
        '--namespace',
        namespace,
        ...(context === undefined ? [] : ['--kube-context', context]),
      ],
    });
  }

  private helm(...words: Words): Promise<string> {
    return this.helmShell.run(words);
  }
}
