// Runs on each stand-in node of kind, in place of kindnet's routes and of the local-path provisioner.
// After an error, systemd starts it again.
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { z } from 'zod';
import { watch } from '../watch-objects.js';

const nodeSchema = z.object({
  metadata: z.object({ uid: z.string(), name: z.string() }),
  spec: z.object({ podCIDR: z.string().optional() }),
  status: z.object({ addresses: z.array(z.object({ type: z.string(), address: z.string() })).default([]) }),
});
const claimSchema = z.object({
  metadata: z.object({
    uid: z.string(),
    name: z.string(),
    namespace: z.string(),
    annotations: z.record(z.string(), z.string()).default({}),
  }),
  spec: z.object({
    volumeName: z.string().optional(),
    storageClassName: z.string().optional(),
    accessModes: z.array(z.string()),
    resources: z.object({ requests: z.object({ storage: z.string() }) }),
  }),
});

type Claim = z.infer<typeof claimSchema>;

const nodes = new Map<string, z.infer<typeof nodeSchema>>();
const claims = new Map<string, Claim>();

function connectPods(): void {
  for (const { metadata, spec, status } of nodes.values()) {
    const address = status.addresses.find(({ type }) => type === 'InternalIP')?.address;
    if (spec.podCIDR === undefined || address === undefined) continue;
    if (metadata.name === hostname()) configureOwnPods(spec.podCIDR);
    else execFileSync('ip', ['route', 'replace', spec.podCIDR, 'via', address]);
  }
}

/** The node becomes ready once this file exists. */
function configureOwnPods(subnet: string): void {
  const file = '/etc/cni/net.d/10-pods.conflist';
  const ipam = { type: 'host-local', dataDir: '/run/ipam', subnet, routes: [{ dst: '0.0.0.0/0' }] };
  const plugins = [
    { type: 'ptp', ipam },
    { type: 'portmap', capabilities: { portMappings: true } },
  ];
  if (!existsSync(file)) writeFileSync(file, JSON.stringify({ cniVersion: '0.4.0', name: 'pods', plugins }));
}

function provideVolumes(): void {
  for (const claim of claims.values()) {
    const node = claim.metadata.annotations['volume.kubernetes.io/selected-node'];
    if (node === hostname() && claim.spec.volumeName === undefined) createVolume(claim);
  }
}

/** As on the official node, a volume is a folder that belongs to root and that all users may write. */
function createVolume({ metadata: { uid, name, namespace }, spec }: Claim): void {
  const folder = `/var/volumes/${uid}`;
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o777);
  const thisNode = { key: 'kubernetes.io/hostname', operator: 'In', values: [hostname()] };
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `pvc-${uid}` },
    spec: {
      storageClassName: spec.storageClassName,
      accessModes: spec.accessModes,
      capacity: spec.resources.requests,
      hostPath: { path: folder },
      claimRef: { uid, name, namespace },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [thisNode] }] } },
    },
  };
  const { status, stderr } = spawnSync('kubectl', ['create', '--validate=false', '--filename', '-'], {
    input: JSON.stringify(volume),
    encoding: 'utf8',
  });
  if (status !== 0 && !stderr.includes('AlreadyExists')) throw new Error(stderr);
  // Further events may arrive before Kubernetes has bound the claim.
  spec.volumeName = volume.metadata.name;
}

await Promise.all([
  watch('/api/v1/nodes', nodeSchema, nodes, connectPods),
  watch('/api/v1/persistentvolumeclaims', claimSchema, claims, provideVolumes),
]);
