import { afterEach, expect, it } from '@jest/globals';
import { RequiredModules } from './required-modules.js';

afterEach(() => {
  delete process.env.TRISTATE_PEERS;
});

const cats = { service: 'cats', services: { cats: { participant: true } } };

it('names each module that the shop would wait for', () => {
  process.env.TRISTATE_PEERS = 'control-plane=127.0.0.1:1';
  expect(() => new RequiredModules(cats)).toThrow(
    'cats must import HeartbeatsModule.forRoot() and FaultsModule.forRoot() and ParticipantModule.forRoot()',
  );
  expect(() => new RequiredModules(cats, {}, {}, true)).not.toThrow();
});

it('needs neither heartbeats nor faults without a control plane', () => {
  expect(() => new RequiredModules(cats)).toThrow(/import ParticipantModule.forRoot\(\)$/);
});
