// A launcher with one machine, whose process has a child that never rests. Arguments: state folder, machines.method.
import { LocalMachines } from '#launcher/faults/local-machines.js';
import { ProcessSupervisor } from '#launcher/supervisor/process-supervisor.js';
import { serveActions } from '#launcher/shop/serve-actions.js';
import { ServerActions } from '#launcher/faults/server-actions.js';
import { stateMarker } from '#launcher/servers/services.js';
import { openStateFolder } from '#launcher/state/state-folder.js';

const [folder, method] = process.argv.slice(2);
const state = openStateFolder(folder);
const ignore = () => undefined;
const supervisor = new ProcessSupervisor(state.logsFolder, { onChange: ignore, onLine: ignore });
const actions = new ServerActions({ supervisor });
const machines = new LocalMachines({
  state,
  supervisor,
  values: () => ({ machines: { cpu: 0.05, overrides: {}, method }, postgres: {} }),
  isPaused: (pid) => actions.isPaused(pid),
  onChange: ignore,
  onLine: ignore,
});
await supervisor.start([
  {
    name: 'nginx',
    kind: 'nginx',
    port: 0,
    command: '/bin/sh',
    args: ['-c', 'ulimit -t 30; (while :; do :; done) & wait'],
    environment: { [stateMarker]: state.id },
    workingFolder: folder,
    stopSignal: 'SIGTERM',
    startAttempts: 1,
    isReady: async () => true,
  },
]);
machines.start();
const { port } = await serveActions(actions, 'token', undefined, machines);
process.on('disconnect', () => process.exit());
process.send({ port, cgroup: machines.record.cgroup });
