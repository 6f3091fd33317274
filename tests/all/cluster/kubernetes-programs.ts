import { existsSync } from 'node:fs';
import path from 'node:path';
import { engineFolder } from '../containers/engine.js';
import { works } from '../containers/run.js';

const version = '1.34';
const folder = path.join(engineFolder, `kubernetes-${version}`);
const packages = [
  ...['server', 'node', 'client'].map((part) => `kubernetes-${part}=${version}`),
  'kubernetes-helm',
  'etcd',
];
const installMs = 600_000;

/** Adds the programs of a cluster to the PATH, and installs them from conda-forge at the first use. */
export function addKubernetes(): boolean {
  process.env['PATH'] = `${folder}/bin:${process.env['PATH']}`;
  if (existsSync(`${folder}/bin/kubelet`)) return true;
  const options = ['--yes', '--quiet', '--prefix', folder, '--channel', 'conda-forge'];
  return works('micromamba', ['create', ...options, ...packages], {}, installMs);
}
