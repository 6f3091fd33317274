import { execFileSync } from 'node:child_process';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';

import { errorCode } from '#client/error-code.js';
import { Failure } from '#client/failure.js';
import { podSpecSchema, sumRequests, type Resources } from './cluster-room.js';

/** For `helm template`: the chart's oldest Kubernetes. Helm 3.14 would assume 1.29, and refuse the chart. */
export const kubeVersionOption: string = '--kube-version=1.30.0';

const helmTimeoutMs = 60_000;
const maxOutputBytes = 64 * 1024 * 1024;

const workloadSchema = z.object({
  kind: z.enum(['Deployment', 'StatefulSet']),
  metadata: z.object({ name: z.string() }),
  spec: z.object({ replicas: z.int().optional(), template: z.object({ spec: podSpecSchema }) }),
});
const autoscalerSchema = z.object({
  kind: z.literal('HorizontalPodAutoscaler'),
  spec: z.object({ minReplicas: z.int(), scaleTargetRef: z.object({ name: z.string() }) }),
});

/**
 * Renders the chart with Helm, and adds up the resource requests of its pods.
 * @param files Helm values files, such as the file of a stage
 * @param values values that override these files
 * @throws Failure if Helm is missing, or refuses the values
 */
export function readChartNeeds(chartFolder: string, files: readonly string[], values: object): Resources {
  const args = ['template', 'shop', chartFolder, ...[...files, '-'].flatMap((file) => ['--values', file])];
  const limits = { timeout: helmTimeoutMs, maxBuffer: maxOutputBytes };
  let manifests: string;
  try {
    manifests = execFileSync('helm', [...args, kubeVersionOption], {
      input: JSON.stringify(values),
      encoding: 'utf8',
      stdio: 'pipe',
      ...limits,
    });
  } catch (error) {
    if (errorCode(error) === 'ENOENT')
      throw new Failure('Helm is missing. It computes what these values request.');
    const { stderr, message } = error as Error & { stderr?: string };
    throw new Failure(`\`helm template\` failed: ${stderr?.trim() || message}`, { cause: error });
  }
  return sumManifests(manifests);
}

/**
 * Adds up the resource requests of all long-running pods in the manifests. A workload with an autoscaler is counted
 * with its minimum number of replicas.
 */
export function sumManifests(manifests: string): Resources {
  const objects = parseAllDocuments(manifests).map((document) => document.toJS() as unknown);
  const autoscalers = objects.flatMap((object) => autoscalerSchema.safeParse(object).data?.spec ?? []);
  const workloads = objects.flatMap((object) => workloadSchema.safeParse(object).data ?? []);
  return sumRequests(
    workloads.flatMap(({ metadata, spec }) => {
      const autoscaler = autoscalers.find(({ scaleTargetRef }) => scaleTargetRef.name === metadata.name);
      return Array.from({ length: autoscaler?.minReplicas ?? spec.replicas ?? 1 }, () => spec.template.spec);
    }),
  );
}
