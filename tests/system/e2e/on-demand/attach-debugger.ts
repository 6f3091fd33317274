import { once } from 'node:events';
import { waitUntil } from '../wait-until.js';

/** Connects to the inspector on a port. The connection ends with the inspected process. */
export async function attach(port) {
  const [target] = await (await fetch(`http://127.0.0.1:${port}/json/list`)).json();
  const socket = new WebSocket(target.webSocketDebuggerUrl);
  const messages = [];
  socket.addEventListener('message', ({ data }) => messages.push(JSON.parse(data)));
  await once(socket, 'open');
  let lastId = 0;
  const call = async (method, params = {}) => {
    const id = ++lastId;
    socket.send(JSON.stringify({ id, method, params }));
    return (await waitUntil(method, 60_000, () => messages.find((one) => one.id === id))).result;
  };
  return {
    call,
    frame: () => messages.find(({ method }) => method === 'Debugger.paused')?.params.callFrames[0],
  };
}
