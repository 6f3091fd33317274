import { execFileSync } from 'node:child_process';
import { hostname } from 'node:os';
import { z } from 'zod';
import { watch } from '../watch-objects.js';

/**
 * Enforces the NetworkPolicies of the test cluster on a stand-in node, with a chain of iptables for each of its pods.
 *
 * It knows what the chart uses: peers by the labels of pods in the same namespace, and numeric ports. Anything else ends it,
 * so that no test relies on a rule without an effect.
 */
const labelsSchema = z.record(z.string(), z.string());
const selectorSchema = z.strictObject({
  matchLabels: labelsSchema.default({}),
  matchExpressions: z
    .array(
      z.strictObject({ key: z.string(), operator: z.enum(['In', 'NotIn']), values: z.array(z.string()) }),
    )
    .default([]),
});
const peersSchema = z.array(z.strictObject({ podSelector: selectorSchema })).optional();
const ruleSchema = z.strictObject({
  from: peersSchema,
  to: peersSchema,
  ports: z.array(z.strictObject({ protocol: z.enum(['TCP', 'UDP']), port: z.int() })),
});
const policySchema = z.object({
  metadata: z.object({ uid: z.string(), namespace: z.string() }),
  spec: z.strictObject({
    podSelector: selectorSchema,
    policyTypes: z.array(z.enum(['Ingress', 'Egress'])),
    ingress: z.array(ruleSchema).default([]),
    egress: z.array(ruleSchema.partial({ ports: true })).default([]),
  }),
});
const podSchema = z.object({
  metadata: z.object({ uid: z.string(), namespace: z.string(), labels: labelsSchema.default({}) }),
  spec: z.object({ nodeName: z.string().optional() }),
  status: z.object({ podIP: z.string().optional() }),
});

type Selector = z.infer<typeof selectorSchema>;
type Policy = z.infer<typeof policySchema>;
type Pod = z.infer<typeof podSchema>;

const pods = new Map<string, Pod>();
const policies = new Map<string, Policy>();
const collectMs = 50;
let timer: NodeJS.Timeout | undefined;
let appliedTable = '';

function applySoon(): void {
  timer ??= setTimeout(apply, collectMs);
}

function apply(): void {
  timer = undefined;
  const chains: string[] = [];
  const jumps = ['-A POLICIES -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN'];
  for (const pod of pods.values()) {
    const { podIP } = pod.status;
    if (podIP === undefined || pod.spec.nodeName !== hostname()) continue;
    const own = [...policies.values()].filter(
      ({ metadata, spec }) => metadata.namespace === pod.metadata.namespace && selects(spec.podSelector, pod),
    );
    for (const type of ['Egress', 'Ingress'] as const) {
      const isolating = own.filter(({ spec }) => spec.policyTypes.includes(type));
      if (isolating.length === 0) continue;
      const chain = `${type}-${podIP}`;
      jumps.push(`-A POLICIES ${type === 'Egress' ? '-s' : '-d'} ${podIP} -j ${chain}`);
      chains.push(
        `:${chain} -`,
        ...isolating.flatMap((policy) => rulesOf(policy, type, chain)),
        `-A ${chain} -j DROP`,
      );
    }
  }
  const names = chains.filter((line) => line.startsWith(':'));
  const rules = chains.filter((line) => !line.startsWith(':'));
  const table = ['*filter', ':POLICIES -', ...names, ...jumps, ...rules, 'COMMIT', ''].join('\n');
  // Most events change only the status of a pod.
  if (table === appliedTable) return;
  execFileSync('iptables-restore', ['--noflush', '--wait'], { input: table });
  appliedTable = table;
}

function rulesOf({ metadata, spec }: Policy, type: 'Ingress' | 'Egress', chain: string): string[] {
  const isEgress = type === 'Egress';
  return spec[isEgress ? 'egress' : 'ingress'].flatMap(({ from, to, ports }) => {
    const peers = isEgress ? to : from;
    const places = peers?.flatMap(({ podSelector }) =>
      [...pods.values()]
        .filter((pod) => pod.metadata.namespace === metadata.namespace && selects(podSelector, pod))
        .flatMap(({ status }) =>
          status.podIP === undefined ? [] : `${isEgress ? '-d' : '-s'} ${status.podIP} `,
        ),
    ) ?? [''];
    const kinds = ports?.map(({ protocol, port }) => `-p ${protocol.toLowerCase()} --dport ${port} `) ?? [''];
    return places.flatMap((place) => kinds.map((kind) => `-A ${chain} ${place}${kind}-j RETURN`));
  });
}

function selects({ matchLabels, matchExpressions }: Selector, { metadata: { labels } }: Pod): boolean {
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(
      ({ key, operator, values }) => values.includes(labels[key] ?? '') === (operator === 'In'),
    )
  );
}

execFileSync('iptables-restore', ['--noflush'], {
  input: '*filter\n:POLICIES -\n-I FORWARD -j POLICIES\nCOMMIT\n',
});
await Promise.all([
  watch('/apis/networking.k8s.io/v1/networkpolicies', policySchema, policies, applySoon),
  watch('/api/v1/pods', podSchema, pods, applySoon),
]);
