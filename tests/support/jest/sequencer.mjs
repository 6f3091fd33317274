// Plain JavaScript, like the runner beside it.
import Sequencer from '@jest/test-sequencer';

/**
 * Once a suite has used AsyncLocalStorage, Node calls a hook for each promise of that worker until it ends. The
 * simulations create millions of promises, and would then take three times as long.
 */
const isSimulation = ({ path }) => /simulation|mutations/.test(path);

/** Simulations first, then by path. So the same suites run side by side in every run. */
export default class ByPath extends Sequencer {
  sort(tests) {
    const sorted = tests.toSorted((one, other) => one.path.localeCompare(other.path, 'en'));
    return [...sorted.filter(isSimulation), ...sorted.filter((test) => !isSimulation(test))];
  }
}
