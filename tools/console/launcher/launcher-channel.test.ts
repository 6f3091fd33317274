import { EventEmitter } from 'node:events';
import { expect, test } from '@jest/globals';
import { LauncherChannel } from './launcher-channel.js';

test('a change of the stage has failed if the launcher ends', () => {
  const launcher = Object.assign(new EventEmitter(), { connected: true });
  const states: string[] = [];
  const channel = new LauncherChannel(launcher, ({ state }) => states.push(state));
  channel.switchStage(4, 5);
  expect(() => channel.switchStage(4, 6)).toThrow('The stage already changes');
  launcher.emit('disconnect');
  expect(states).toEqual(['stopping', 'failed']);
});
