import { linearizableLab } from './lab.js';
import { maxHistoryMib, type HistoryNote } from './read-history.js';
import { counted } from '#rendering/counted.js';
import { whole } from '#rendering/figures.js';
import { labReport, type LabReport } from '../shared/report/lab-report.js';
import { en } from './texts.js';

const noteTexts: Readonly<Record<HistoryNote, string>> = {
  'sorted-by-time':
    '! The lines are not in the order of their times. They were sorted, which assumes that all times come from one clock.',
  'faults-skipped': 'Lines about faults (process "nemesis") were skipped.',
};

export const linearizableReport: LabReport = labReport(linearizableLab, {
  summary: 'decide whether a recorded history of a register is linearizable',
  params: {
    history: 'file with one JSON object a line, or with a JSON array of them; `example` has a stale read',
  },
  help: `Format:
  {"process": 0, "type": "invoke", "f": "write", "value": 3}
  {"process": 1, "type": "invoke", "f": "cas", "value": [3, 4]}
  {"process": 0, "type": "ok", "f": "write", "value": 3}
type is invoke, ok, fail or info (the outcome is unknown). f is read, write or cas. With a field "key", each key is a
register of its own. The value is null before the first write. The events are in the order of time, or each has a
field "time". The file may have up to ${maxHistoryMib} MiB.

Exit code: 0 linearizable, 1 not linearizable, 2 unknown`,
  steps: en.steps,
  result: ({ keys, operations, steps, notes }) =>
    notes.map((note) => `${noteTexts[note]}\n`).join('') +
    (operations === 0
      ? ''
      : `${counted(operations, 'operation')}${keys === 1 ? '' : ` on ${whole(keys)} keys`}, ${counted(steps, 'step')} of the search`),
  verdicts: en.verdicts,
});
