// Passes messages between its parent and the inspector on a port. Node 20 has WebSocket only behind a flag.
const [target] = await (await fetch(`http://127.0.0.1:${process.argv[2]}/json/list`)).json();
const socket = new WebSocket(target.webSocketDebuggerUrl);
socket.addEventListener('open', () =>
  process.on('message', (message) => socket.send(JSON.stringify(message))),
);
socket.addEventListener('message', ({ data }) => process.send(JSON.parse(data)));
socket.addEventListener('close', () => process.exit());
