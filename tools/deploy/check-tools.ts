import { delimiter } from 'node:path';
import { findProgram } from '#bootstrap/install/find-program.mjs';
import type { Shell } from './shell.js';

const installationPages = {
  docker: 'https://docs.docker.com/get-started/get-docker/',
  kubectl: 'https://kubernetes.io/docs/tasks/tools/',
  helm: 'https://helm.sh/docs/intro/install/',
  kind: 'https://kind.sigs.k8s.io/docs/user/quick-start/',
  minikube: 'https://minikube.sigs.k8s.io/docs/start/',
};

/** Returns one sentence, with the cure, for each tool that is missing or unusable. */
export async function checkTools(shell: Shell, clusterTool: 'kind' | 'minikube'): Promise<string[]> {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const problems = (['docker', clusterTool, 'kubectl', 'helm'] as const)
    .filter((tool) => findProgram(tool, folders) === undefined)
    .map((tool) => {
      const alternative = tool === 'kind' ? ', or use `npm run deploy -- --minikube`' : '';
      return `${tool} is missing: install it (${installationPages[tool]})${alternative}.`;
    });
  if (problems.length > 0) return problems;
  await shell.read(['docker', 'version']).catch(({ message }: Error) => {
    problems.push(
      /permission denied/i.test(message)
        ? 'You may not use Docker: run `sudo usermod -aG docker $USER`, and log in again.'
        : 'Docker is not running: start Docker Desktop, or run `sudo systemctl start docker`.',
    );
  });
  const version = /\d+\.\d+\.\d+/.exec(await shell.read(['helm', 'version', '--short']))?.[0];
  // 3.14 added --reset-then-reuse-values. 4.0.0 cannot change an object that an upgrade has added, such as a canary.
  if (version && (version.localeCompare('3.14.0', 'en', { numeric: true }) < 0 || version === '4.0.0'))
    problems.push(
      `Helm ${version} is too old: install at least 3.14, or 4.0.1 of Helm 4 (${installationPages.helm}).`,
    );
  return problems;
}
