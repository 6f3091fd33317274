// Plain JavaScript, like the runner beside it.
import { constants, setPriority } from 'node:os';
import { runInContext } from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import '../../../bootstrap/shared/work-arounds.mjs';
import { forgetSuite } from './share-bytecode.mjs';

// lanes-runner.mjs names the lane of each worker.
if (process.env.JEST_LANE === 'background') setPriority(constants.priority.PRIORITY_LOW);

/** No test replaces these. `Date` and the timers are missing, because fake timers do. */
const builtIns = [
  ...['Array', 'BigInt', 'Boolean', 'Function', 'JSON', 'Map', 'Math', 'Number', 'Object', 'Promise'],
  ...['Reflect', 'RegExp', 'Set', 'String', 'Symbol', 'WeakMap', 'WeakSet'],
];

/**
 * Jest runs each suite in a context of `node:vm`, where each use of a global such as `Math` is a call into C++. A
 * constant of the same name is found first, and the compiler can inline it.
 */
export default class FastGlobals extends TestEnvironment {
  constructor(config, context) {
    super(config, context);
    runInContext(`const { ${builtIns.join(', ')} } = globalThis;`, this.getVmContext());
  }

  async teardown() {
    forgetSuite();
    await super.teardown();
  }
}
