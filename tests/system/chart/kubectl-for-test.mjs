// Behaves like kubectl, with a cluster that a test has recorded. TEST_CLUSTER is a file with {items, pods, secrets, port},
// and the port of the server in each pod. Each call is added to the file TEST_CLUSTER.calls.
// An optional `context` is the current context, and `isAway` makes each call fail. TEST_CLUSTER.pod gets the process id of
// the last command that ran in a pod. The rollouts of the workloads in `stalled` time out.
import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';

const file = process.env.TEST_CLUSTER;
const args = process.argv.slice(2);
appendFileSync(`${file}.calls`, `${args.join(' ')}\n`);
const { items, pods, secrets, port, context, isAway, stalled = [] } = JSON.parse(readFileSync(file, 'utf8'));
const valueOf = (option) => args[args.indexOf(option) + 1] ?? '';
const namespace = args.includes('--namespace') ? valueOf('--namespace') : 'shop';
const [verb, kind, name] = args
  .filter((argument, index) => index === 0 || !/^--namespace$/.test(args[index - 1]))
  .filter((argument) => argument !== '--namespace' && !argument.startsWith('--context='));

/** `KEY=VALUE,KEY=VALUE` */
const isSelected = ({ metadata }) =>
  (args.includes('--all-namespaces') || metadata.namespace === namespace) &&
  valueOf('--selector')
    .split(',')
    .every((term) => metadata.labels[term.split('=')[0]] === term.split('=')[1]);

if (isAway) {
  console.error('Unable to connect to the server: EOF');
  process.exitCode = 1;
} else if (verb === 'config' && context !== undefined) {
  console.log(context);
} else if (verb === 'exec') {
  // The last argument is the port in the pod.
  const [program, ...others] = args.slice(args.indexOf('--') + 1, -1);
  const { pid } = spawn(program, [...others, String(port)], { stdio: 'inherit' });
  writeFileSync(`${file}.pod`, String(pid));
} else if (verb === 'rollout' && stalled.includes(name)) {
  console.error('error: timed out waiting for the condition');
  process.exitCode = 1;
} else if (verb === 'get' && kind === 'secret') {
  if (secrets[name] === undefined) {
    console.error(`Error from server (NotFound): secrets "${name}" not found`);
    process.exitCode = 1;
  } else console.log(JSON.stringify({ data: secrets[name] }));
} else if (verb === 'get') {
  const found = kind === 'pods' ? pods : items.filter((item) => kind.includes(item.kind.toLowerCase()));
  console.log(JSON.stringify({ items: found.filter(isSelected) }));
}
