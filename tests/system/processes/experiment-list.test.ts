import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, test } from '@jest/globals';
import { newConsoleForTest } from '#console/console-for-test.js';

test('the experiments are read once, as soon as a visitor opens any screen', async () => {
  const started = [];
  const collect = (message) => void started.push(message.process);
  const countReadings = () => started.filter(({ spawnargs }) => spawnargs.includes('run')).length;
  subscribe('child_process', collect);
  const { url, bearer, close } = await newConsoleForTest();
  try {
    const headers = { Authorization: bearer('visitor') };
    expect(countReadings()).toBe(0);
    await (await fetch(`${url}/api/live`, { headers })).body?.cancel();
    expect(countReadings()).toBe(1);
    const listed = await (await fetch(`${url}/api/experiments`, { headers })).json();
    expect(listed).toContainEqual(expect.objectContaining({ name: 'slow-instance' }));
    expect(countReadings()).toBe(1);
  } finally {
    unsubscribe('child_process', collect);
    await close();
  }
}, 60_000);
