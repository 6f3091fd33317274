import { afterEach, describe, expect, it } from '@jest/globals';
import { newConsoleForTest, type ConsoleForTest } from '../console-for-test.js';
import { LauncherForTest } from '../launcher/launcher-for-test.js';
import { recordLoadRun } from '../runs/load-run-for-test.js';
import { newTempFolder } from '../../../tests/support/run/temp-folder.js';

let console: ConsoleForTest;
afterEach(() => console.close());

async function post(body: object): Promise<{ status: number; body: unknown }> {
  const headers = { authorization: console.bearer('operator'), 'content-type': 'application/json' };
  const options = { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(`${console.url}/api/stages`, options);
  return { status: response.status, body: await response.json() };
}

/** What a page learns about the change of the stage when it connects. */
async function readSwitch(): Promise<unknown> {
  const headers = { authorization: console.bearer('visitor') };
  const { body } = await fetch(`${console.url}/api/live`, { headers });
  let text = '';
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    const event = /^data: (.*"stage-switch".*)\n\n/m.exec(text)?.[1];
    if (event !== undefined) return JSON.parse(event);
  }
  throw new Error('the console has ended the stream');
}

describe('a change of the stage', () => {
  it('goes to the launcher, one at a time', async () => {
    const launcher = new LauncherForTest();
    console = await newConsoleForTest(launcher);
    expect(await post({ stage: 5 })).toMatchObject({ status: 202, body: { to: 5 } });
    expect(await post({ stage: 6 })).toMatchObject({ status: 409, body: { code: 'switch-in-progress' } });
    launcher.report('starting');
    expect(await post({ stage: 6 })).toMatchObject({ status: 409, body: { code: 'switch-in-progress' } });
    launcher.report('failed');
    expect(await post({ stage: 6 })).toMatchObject({ status: 202 });
    expect(launcher.received).toEqual([5, 6].map((stage) => ({ kind: 'switch-stage', stage })));
  });

  it('is shown to a page that connects, until it has ended', async () => {
    const launcher = new LauncherForTest();
    console = await newConsoleForTest(launcher);
    launcher.report('starting');
    expect(await readSwitch()).toMatchObject({ change: { to: 5, state: 'starting' } });
    launcher.report('failed');
    expect(await readSwitch()).toEqual({ kind: 'stage-switch' });
  });

  it('is rejected without a launcher, and after its end', async () => {
    const launcher = new LauncherForTest();
    console = await newConsoleForTest(launcher);
    launcher.connected = false;
    expect(await post({ stage: 5 })).toMatchObject({ status: 409, body: { code: 'not-here' } });
    expect(launcher.received).toEqual([]);
  });

  it('waits for the end of a load test', async () => {
    const launcher = new LauncherForTest();
    const runsFolder = newTempFolder();
    recordLoadRun(runsFolder);
    console = await newConsoleForTest(launcher, { runsFolder, stateFolder: runsFolder });
    expect(await post({ stage: 5 })).toMatchObject({ status: 409, body: { code: 'run-in-progress' } });
    expect(launcher.received).toEqual([]);
  });

  it('needs an existing stage', async () => {
    console = await newConsoleForTest(new LauncherForTest());
    for (const stage of [0, 11, 1.5, '4; id'])
      expect(await post({ stage })).toMatchObject({ status: 400, body: { code: 'validation-failed' } });
  });
});
