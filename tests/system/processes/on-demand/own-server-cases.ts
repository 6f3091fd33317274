/** Servers as real servers are, each with the right answers. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { OwnServer } from '../own-servers-for-test.js';

const server = (workMs, fields = {}) => Object.assign(new OwnServer(workMs), fields);
const three = (make) => [0, 1, 2].map(make);
const seeing = ['least-conn', 'weighted-least-conn', 'least-conn-retry', 'random-two', 'least-time'];
const relieving = [...seeing, 'weighted'];
const retrying = ['retry', 'least-conn-retry'];

/** Each server stalls for 800 ms every 12 s, at its own time. */
function stalling() {
  const phaseMs = 12_000 * Math.random();
  return three((index) =>
    server(20, { workers: 8, stallMs: () => 800 - ((performance.now() + phaseMs + 4_000 * index) % 12_000) }),
  );
}

/** The cache has the 110 paths that were used last. */
function caching() {
  const cache = new Set();
  return server(
    (url) => {
      const isHit = cache.delete(url);
      cache.add(url);
      if (cache.size > 110) cache.delete(cache.values().next().value);
      return isHit ? 2 : 55;
    },
    { workers: 8 },
  );
}

function python() {
  const child = spawn('python3', ['-u', '-m', 'http.server', '0', '--bind', '127.0.0.1'], {
    cwd: import.meta.dirname,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const listen = async () =>
    `http://127.0.0.1:${/port (\d+)/.exec((await once(child.stdout, 'data'))[0])![1]}`;
  return { listen, close: () => child.kill() };
}

/** Answers 429 beyond `limit` requests in a second. */
function limited(limit) {
  let times = [];
  const status = () => {
    times = times.filter((atMs) => atMs > performance.now() - 1_000);
    return times.length < limit && times.push(performance.now()) ? 200 : 429;
  };
  return server(20, { workers: 8, status });
}

const paths = (count) => Array.from({ length: count }, (_, index) => `/item/${index}`);
const mixed = (factor) => server((url) => factor * (url === '/slow' ? 250 : 5), { workers: 8 });

/**
 * `right` has the right first winners, and `equal` or `unknown` if that outcome is right. Any other winner is wrong, and
 * so is `equal`.
 */
export const cases = {
  'garbage collections': { servers: stalling, options: ['--rate', '150'], right: seeing },
  'garbage collections, no rate': { servers: stalling, options: [], right: seeing },
  'slow responses, one small server': {
    servers: () => [300, 300, 40].map((workers) => server(() => 200, { workers })),
    options: [],
    right: relieving,
  },
  'bursts of 503': {
    servers: () => {
      const phaseMs = 10_000 * Math.random();
      const status = () => ((performance.now() + phaseMs) % 10_000 < 1_500 ? 503 : 200);
      return [server(20), server(20), server(20, { status })];
    },
    options: ['--rate', '150'],
    right: retrying,
  },
  caches: { servers: () => three(caching), options: ['--get', ...paths(300)], right: ['hash-uri'] },
  '40 and 400 ms': { servers: () => [server(40), server(400)], options: [], right: relieving },
  '40 and 400 ms, one round': {
    servers: () => [server(40), server(400)],
    options: ['--rounds', '1'],
    right: ['unknown'],
  },
  'full queues close connections': {
    servers: () => [server(10, { maxWaiting: 8 }), server(30, { maxWaiting: 8 })],
    options: [],
    right: [...relieving, ...retrying],
  },
  // The servers are equal, but their CPU time varies, so that a strategy which sees the queues may truly gain.
  "Python's http.server": { servers: () => [python(), python()], options: [], right: ['equal', ...seeing] },
  'one slow path in nine': {
    servers: () => [1, 1, 3].map(mixed),
    options: ['--get', ...paths(8), '/slow'],
    right: relieving,
  },
  'a busy machine': {
    servers: () => [server(10), server(10), server(40)],
    options: [],
    busyLoops: 2,
    right: relieving,
  },
  'one server fails fast': {
    servers: () => [server(30), server(30), server(3, { status: () => (Math.random() < 0.3 ? 500 : 200) })],
    options: [],
    right: retrying,
  },
  'one server limits its rate': {
    servers: () => [100, 100, 30].map(limited),
    options: ['--rate', '150'],
    right: [...retrying, 'weighted', 'weighted-least-conn'],
  },
  'a rate that buries one server': {
    servers: () => [server(20), server(400)],
    options: ['--rate', '100'],
    right: relieving,
  },
  'equal servers': {
    servers: () => three(() => server(20, { workers: 16 })),
    options: ['--rate', '200'],
    right: ['equal'],
  },
};
