import { expect, it } from '@jest/globals';
import { runAtFakeShop } from '../fake-shop-for-test.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

const member = {
  name: 'order-1',
  service: 'order',
  httpAddress: '127.0.0.1:3001',
  grpcAddress: '127.0.0.1:4001',
  rpcAddress: '',
  state: 'alive',
  sinceMs: 4_200,
  draining: false,
  weight: 100,
  slowStartShare: 1,
  overloaded: false,
  phi: 0,
  missedBeats: 0,
  load: 0,
  inFlight: 0,
  eventLoopLagMs: 0,
  version: '0.1.0',
  incarnation: 1,
  detectors: { periodic: false, phi: false },
};
const view = {
  epoch: 1,
  version: 7,
  settled: true,
  detector: 'phi-accrual',
  balancing: { frontDoor: 'round-robin', grpc: 'round-robin', adaptive: false },
  shedding: '',
  members: [member],
};

const planned = (...names: string[]) => ({
  processes: names.map((name) => ({ name, service: name.replace(/-\d$/, ''), httpAddress: '' })),
});
const topology = (...names: string[]) => ({ stage: 10, url: '', ...planned(...names) });

const members = (bodies: Record<string, object>): Promise<string> =>
  runAtFakeShop(['members'], newTempFolder(), { '/control/members': view, ...bodies });

it('needs no pulses if each planned process is a member', async () => {
  const output = await members({ '/control/topology': topology('control-plane', 'order-1') });
  expect(output).toMatch(/^order-1 +alive/m);
  expect(output).not.toContain('should run');
});

it.each([
  ['with', { '/control/topology': topology('order-1', 'order-2') }],
  ['without', {}],
])('names a planned process that is no member, %s the topology', async (_, bodies) => {
  const output = await members({ ...bodies, '/control/processes': planned('order-1', 'order-2') });
  expect(output.match(/\S+(?= should run)/g)).toEqual(['order-2']);
});
