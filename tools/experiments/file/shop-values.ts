import { findName } from '#input/names.js';
import { ofMachines } from '#launcher/plan/values/plan-machines.js';
import { chartFolder, repositoryRoot } from '#launcher/repository.js';
import { leavesOf, mappingOf, overlay, valueAt, type Mapping } from '#launcher/plan/values/mapping.js';
import { checkValues, readSchema } from '#launcher/plan/values/schema.js';
import { withSchemaTypes } from '#launcher/plan/values/typed-values.js';
import { readValuesFile } from '#launcher/plan/values/values-file.js';
import type { Values } from '#launcher/plan/values/values.js';
import type { addableExamples } from './choices.js';
import { unknownWord } from './fields.js';
import type { Path, Source } from './source.js';
import type { Words } from '../phrases.js';
import { problems } from './content-problems.js';
import { syntax } from './syntax-problems.js';

/**
 * The values that a file may set. Others can name a program, a file or another host, so a value that the chart gains
 * later is refused until it is listed here.
 */
const allowed = [
  /^services\.[a-z-]+\.(replicas|databasePoolSize)$/,
  /^(transport|log\.level|store\.replicas|catalogue\.products)$/,
  /^orders\.(protocol|deadlineMs|maxInFlight|batching|retention)$/,
  /^frontDoor\.(enabled|workers|upstreamKeepAlive)$/,
  /^(balancing|consistency|overload|heartbeat|node)\.\w+$/,
  /^postgres\.(layout|split|orderShards|replicas|synchronous|failover|patience|maxReplicaLagMs|networkFaults)$/,
  /^postgres\.(maxPreparedTransactions|sharedBuffersMb)$/,
  /^redis\.(enabled|maxMemoryMb)$/,
  /^machines\.(cpu|method)$/,
];
/** Its keys have no defaults. */
const machineOverride = /^machines\.overrides\.[^.]+$/;

let chartValues: Mapping | undefined;

/** Checks each value on its own, so that a problem has its line. Combinations are checked with the stage. */
export function readShopValues(source: Source, path: Path, written: Mapping): Mapping {
  if (Object.keys(written).length === 0) return {};
  const defaults = (chartValues ??= readValuesFile(`${chartFolder}/values.yaml`).values);
  const known = [...leavesOf(defaults).keys()];
  const settable = known.filter((name) => allowed.some((pattern) => pattern.test(name)));
  const schema = readSchema(chartFolder);
  let values: Mapping = {};
  for (const [typed, value] of leavesOf(written)) {
    const at = [...path, ...typed.split('.')];
    const name = machineOverride.test(typed) ? typed : findName(typed, settable);
    if (name === undefined) {
      source.add(at, explainRefusal(typed, defaults, settable));
      continue;
    }
    const one = withSchemaTypes(mappingOf(name, value), schema);
    const merged = overlay(defaults, one);
    const [invalid] = checkValues(merged, schema);
    const problem =
      invalid === undefined ? ofMachines(merged as unknown as Values)[0] : syntax.refused(invalid);
    if (problem === undefined) values = overlay(values, one);
    else source.add(at, problem);
  }
  return values;
}

/** Returns the values that declare the services of an example. Unlike the values of a file, they name programs. */
export function readExampleValues(example: (typeof addableExamples)[number]): Mapping {
  return readValuesFile(`${repositoryRoot}/examples/${example}/values.yaml`).values;
}

function explainRefusal(typed: string, defaults: Mapping, settable: readonly string[]): Words {
  const value = valueAt(defaults, typed);
  if (value === undefined || settable.some((name) => name.startsWith(`${typed}.`))) {
    // The list of all values is long, so a hint names only the values of the same section, if that section exists.
    const ofSection = settable.filter((name) => name.split('.')[0] === typed.split('.')[0]);
    return unknownWord('value', typed, ofSection.length > 0 ? ofSection : settable);
  }
  return problems.forbiddenValue(typed);
}
