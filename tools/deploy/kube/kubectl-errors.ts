/** A line of kubectl's own log, such as `E1231 14:40:19.123456    4711 memcache.go:265] …`. */
const logPrefix = /^[IWEF]\d{4} [\d:.]+ +\d+ \S+\] /;
const notice = /^(Defaulted container|Warning:) /;

/** The first pattern that matches kubectl's message decides. */
const remedies: readonly (readonly [pattern: RegExp, remedy: string])[] = [
  [
    // Without a context, kubectl tries localhost:8080.
    /localhost:8080|current-context is not set|context was not found|context ".*" does not exist|no configuration has been/,
    'kubectl has no cluster selected. Select one of `kubectl config get-contexts` with `kubectl config use-context NAME`.',
  ],
  [
    /must be logged in|provide credentials|getting credentials|x509:/,
    "kubectl's credentials do not fit the cluster. Log in again, or run `kind export kubeconfig --name NAME` or `minikube update-context`.",
  ],
  [
    /is forbidden: User /,
    'Your account lacks a permission: see `kubectl auth can-i --list`. A cluster that has just started also says so for a moment.',
  ],
  [
    /container not found|container is not (created|running)|CONTAINER_EXITED|pod does not exist|pods ".*" not found|does not have a host assigned|in a completed pod|error dialing backend|error sending request|timed out waiting for the condition/,
    'The pod is not running, as after a restart of its node. Wait until `kubectl get pods SCOPE` shows it as ready, and try again.',
  ],
  [
    /connection to the server .* was refused|Unable to connect to the server|ServiceUnavailable|apiserver not ready|the cluster (has not responded|does not respond)/,
    'The cluster may be stopped or still starting. For kind, check its nodes with `docker ps --all`; for minikube, run `minikube status`.',
  ],
];

/** Returns kubectl's error output without its log lines. For a known error, a further line says what to do. */
export function explainKubectlError(stderr: string, namespace: string | undefined): string {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !notice.test(line));
  const messages = lines.filter((line) => !logPrefix.test(line));
  const message = messages.join('\n') || (lines.at(-1) ?? '').replace(logPrefix, '');
  const [, remedy] = remedies.find(([pattern]) => pattern.test(message)) ?? [];
  const scope = namespace === undefined ? '--all-namespaces' : `--namespace ${namespace}`;
  return remedy === undefined ? message : `${message}\n${remedy.replace('SCOPE', scope)}`;
}
