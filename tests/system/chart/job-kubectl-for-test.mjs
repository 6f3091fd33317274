// Behaves like kubectl in a cluster that runs Jobs. A pod is its first process and the command of `exec`, both on this
// machine. TEST_CLUSTER is a folder with the file `cluster`, {configMap, ports, podStatus}. It receives the files `job`
// and `events`.
import { spawn } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const file = (name) => join(process.env.TEST_CLUSTER, name);
const readJson = (name) => JSON.parse(readFileSync(file(name), 'utf8'));
const note = (event) => appendFileSync(file('events'), `${event}\n`);
const print = (items) => console.log(JSON.stringify({ items }));
const { configMap, ports, podStatus } = readJson('cluster');
// Each call begins with VERB --namespace NAME.
const [verb, , , ...args] = process.argv.slice(2);

if (verb === 'create') {
  writeFileSync(file('job'), readFileSync(0));
} else if (verb === 'delete') {
  note(`deleted ${args[1]}`);
} else if (verb === 'get' && args[0] === 'configmaps') {
  print(configMap === undefined ? [] : [configMap]);
} else if (verb === 'get') {
  const length = readJson('job').spec.parallelism;
  print(Array.from({ length }, (_, index) => ({ metadata: { name: `pod-${index}` }, status: podStatus })));
} else if (verb === 'exec') {
  const [, pod, , , sender] = args;
  const index = Number(pod.slice('pod-'.length));
  const port = String(ports[index]);
  const [first] = readJson('job').spec.template.spec.containers[0].args;
  const noteEnd = `"$0" ${first} ${port} && echo ended ${pod} >> "$1"`;
  spawn('sh', ['-c', noteEnd, process.execPath, file('events')], { stdio: 'ignore' }).unref();
  // The clock of each pod is an hour ahead of the one before it.
  const skew = `Object.defineProperty(performance,'timeOrigin',{value:performance.timeOrigin+${index}*36e5})`;
  const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${skew}` };
  spawn(process.execPath, [sender, port], { stdio: 'inherit', env });
}
