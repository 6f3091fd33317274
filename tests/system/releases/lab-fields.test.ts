import { describe, expect, it } from '@jest/globals';
import { documentOf } from '#cli/lab-output.js';
import { labs } from '#cli/labs.js';
import type { LabReport } from '#labs/shared/report/lab-report.js';

const reportOf = (id: string): LabReport => labs.find(({ lab }) => lab.id === id) as LabReport;
const containing = (text: string): unknown => expect.stringContaining(text);

describe('--json has the fields of the first release', () => {
  it.each<[string, object, Record<string, unknown>]>([
    [
      'base',
      {
        verdict: {
          laws: [
            { name: 'money', ok: false },
            { name: 'stock', ok: true },
          ],
        },
      },
      { brokenLaws: ['money'] },
    ],
    ['cache', { attack: 'avalanche' }, { attack: 'avalanche', what: containing('expire together') }],
    [
      'cap',
      { acts: [{ synchronous: 'flush', lost: 2, lostBefore: 1 }] },
      { acts: [{ lost: 2, verdict: containing('3 acknowledged orders were lost') }] },
    ],
    [
      'commit',
      { scenario: 'participants-block', acts: [{ number: 2 }] },
      { weakness: containing('locks'), acts: [{ number: 2, title: containing('3PC') }] },
    ],
  ])('in lab %s', (id, result, expected) => {
    expect(documentOf(reportOf(id), [{ kind: 'result', code: id, ...result }])).toMatchObject(expected);
  });

  it('in the list of lab commit', () => {
    expect(reportOf('commit').list?.().json[0]).toMatchObject({
      name: 'participants-block',
      commands: ['2pc', '3pc', 'tcc'].map((protocol) => containing(`order --protocol ${protocol}`)),
    });
  });
});
