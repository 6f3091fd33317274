// Jest compiles itself and every CommonJS package again for each suite, which is a quarter of the CPU time of `npm test`.
// A `Script` keeps its bytecode, and still gives each context new functions. So the suites share no state.
import vm from 'node:vm';

const { compileFunction } = vm;
/** By file name. The installed packages bound its size. */
const scripts = new Map();
/** By file name, the `import()` of the suite that runs. A worker runs one suite at a time. */
const importers = new Map();

vm.compileFunction = (source, parameters, options = {}) => {
  const { filename, parsingContext, importModuleDynamically } = options;
  if (parsingContext === undefined || !filename?.includes('/node_modules/'))
    return compileFunction(source, parameters, options);
  const head = `(function (${parameters.join(', ')}) {`;
  const known = scripts.get(filename);
  if (known?.head !== head || known.source !== source)
    scripts.set(filename, { head, source, script: newScript(head, source, filename) });
  importers.set(filename, importModuleDynamically);
  return scripts.get(filename).script.runInContext(parsingContext);
};

function newScript(head, source, filename) {
  return new vm.Script(`${head}\n${source.replace(/^#!/, '//')}\n})`, {
    filename,
    lineOffset: -1,
    importModuleDynamically: (...args) => importers.get(filename)(...args),
  });
}

/** Lets the garbage collector have the suite that has ended. */
export const forgetSuite = () => importers.clear();
