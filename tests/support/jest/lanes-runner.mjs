// Plain JavaScript: the types of jest-runner describe its CommonJS version, and Node loads the ESM one.
import TestRunner from 'jest-runner';

import { newProgress } from '../../../bootstrap/shared/progress.mjs';
import { setUp } from '../../../bootstrap/build/set-up.mjs';
import { movedSuites, projects } from './projects.mjs';

function laneOf({ path, context: { config } }) {
  const isOwn = (start) => path.startsWith(`${config.rootDir}/tests/system/${start}`);
  const moved = Object.keys(movedSuites).find((lane) => movedSuites[lane].some(isOwn));
  return moved ?? projects.find(({ name }) => name === config.displayName.name).lane;
}

/**
 * Keeps the suites from starving each other on two cores. Each lane runs one suite at a time, except `pair`:
 *
 * 1. `pair`: two suites that start no shop, or three in a whole `npm test`.
 * 2. `shops` beside `servers`.
 * 3. `last`, whose suites need spare CPU time, beside `waiting`, whose suites use little.
 *
 * The first two steps often wait, and `background` uses the CPU meanwhile, at the lowest priority.
 */
export default class LanesRunner extends TestRunner {
  constructor(globalConfig, context) {
    super(globalConfig, context);
    const newLane = (name) =>
      new TestRunner({ ...globalConfig, maxWorkers: name === 'pair' ? globalConfig.maxWorkers : 1 }, context);
    this.lanes = Object.fromEntries(
      [...projects.map(({ lane }) => lane), 'waiting'].map((lane) => [lane, newLane(lane)]),
    );
  }

  on(eventName, listener) {
    if (eventName === 'test-file-failure') this.onFailure = listener;
    const lanes = Object.values(this.lanes);
    const ends = [super.on(eventName, listener), ...lanes.map((lane) => lane.on(eventName, listener))];
    return () => ends.forEach((end) => end());
  }

  async runTests(tests, watcher, options) {
    try {
      // With --watch, or if Jest was started directly, the sources can be newer than their build.
      await setUp(newProgress({ stream: process.stderr }), { buildsApart: true });
    } catch ({ message }) {
      for (const test of tests) await this.onFailure([test, { message, stack: '' }]);
      return;
    }
    // A single suite, or --runInBand.
    if (options.serial) return super.runTests(tests, watcher, options);
    const { TRISTATE_PORTS: ports } = process.env;
    const run = async (lane, ownPorts) => {
      const suites = tests.filter((test) => laneOf(test) === lane);
      if (suites.length === 0) return;
      // The workers of a lane start at once, with the environment of this moment.
      Object.assign(process.env, { TRISTATE_PORTS: ownPorts, JEST_LANE: lane });
      const end = this.lanes[lane].runTests(suites, watcher, options);
      process.env.TRISTATE_PORTS = ports;
      await end;
    };
    const runForeground = async () => {
      await run('pair', thirdsOf(ports, 1, 3));
      await Promise.all([run('shops', thirdsOf(ports, 1, 2)), run('servers', thirdsOf(ports, 2, 3))]);
    };
    await Promise.all([run('background', thirdsOf(ports, 0, 1)), runForeground()]);
    await Promise.all([run('last', thirdsOf(ports, 0, 2)), run('waiting', thirdsOf(ports, 2, 3))]);
  }
}

/** A lane has its own ports. Otherwise two shops that start at the same time could find the same free ones. */
function thirdsOf(range, from, to) {
  const [first, last] = range.split('-').map(Number);
  const size = Math.floor((last - first + 1) / 3);
  return `${first + from * size}-${first + to * size - 1}`;
}
