// Plain JavaScript: the types of jest-runner describe its CommonJS version, and Node loads the ESM one.
import TestRunner from 'jest-runner';

/**
 * Suites with a shop of stage 10: two at the same time are too much for two cores. Stages 1 and 8 are here so that both
 * lanes take as long.
 */
const largeShops = /[\\/](contract\.stage-(01|08|10)|crash[\\/]shop)\.test\.js$/;

/** Suites whose result depends on the time of single requests. */
const timed = /[\\/]tests[\\/]load[\\/]/;

function laneOf({ path, context }) {
  if (timed.test(path)) return 'alone';
  if (context.config.displayName.name === 'unit') return 'units';
  return largeShops.test(path) ? 'shops' : 'servers';
}

/**
 * Runs the suites in three lanes. Two of them start shops and servers, and often wait for these. The unit tests use the
 * processor meanwhile, with a low priority. The suites that measure time run alone at the end.
 */
export default class LanesRunner extends TestRunner {
  constructor(globalConfig, context) {
    super(globalConfig, context);
    const newLane = (maxWorkers) => new TestRunner({ ...globalConfig, maxWorkers }, context);
    const units = newLane(globalConfig.maxWorkers);
    this.lanes = { units, shops: newLane(1), servers: newLane(1), alone: newLane(1) };
  }

  on(eventName, listener) {
    const lanes = Object.values(this.lanes);
    const ends = [super.on(eventName, listener), ...lanes.map((lane) => lane.on(eventName, listener))];
    return () => ends.forEach((end) => end());
  }

  async runTests(tests, watcher, options) {
    // A single suite, or --runInBand.
    if (options.serial) return super.runTests(tests, watcher, options);
    const { TRISTATE_PORTS: ports } = process.env;
    const run = async (lane, ownPorts) => {
      const suites = tests.filter((test) => laneOf(test) === lane);
      if (suites.length === 0) return;
      // The workers of a lane start at once, with the environment of this moment.
      process.env.TRISTATE_PORTS = ownPorts;
      const end = this.lanes[lane].runTests(suites, watcher, options);
      process.env.TRISTATE_PORTS = ports;
      await end;
    };
    const [first, second, third] = thirdsOf(ports);
    await Promise.all([run('units', first), run('shops', second), run('servers', third)]);
    await run('alone', ports);
  }
}

/** A lane has its own ports. Otherwise two shops that start at the same time could find the same free ones. */
function thirdsOf(range) {
  const [first, last] = range.split('-').map(Number);
  const size = Math.floor((last - first + 1) / 3);
  return [0, 1, 2].map((index) => `${first + index * size}-${first + (index + 1) * size - 1}`);
}
