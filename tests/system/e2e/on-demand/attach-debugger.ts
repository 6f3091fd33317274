import { fork } from 'node:child_process';
import { waitUntil } from '../wait-until.js';

/** Connects to the inspector on a port. The caller ends the process that this adds to `children`. */
export function attach(port, children) {
  const execArgv = 'WebSocket' in globalThis ? [] : ['--experimental-websocket'];
  const child = fork('tests/system/e2e/on-demand/debugger-for-test.mjs', [String(port)], { execArgv });
  children.push(child);
  const messages = [];
  child.on('message', (message) => messages.push(message));
  let lastId = 0;
  const call = async (method, params = {}) => {
    const id = ++lastId;
    child.send({ id, method, params });
    return (await waitUntil(method, 60_000, () => messages.find((one) => one.id === id))).result;
  };
  return {
    call,
    frame: () => messages.find(({ method }) => method === 'Debugger.paused')?.params.callFrames[0],
  };
}
