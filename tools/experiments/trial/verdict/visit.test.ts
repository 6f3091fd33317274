import { expect, test } from '@jest/globals';
import { Visit } from './visit.js';

test.each([
  ['account-1', 'account-canary-1', 'account-canary-1 took the first request, and then account-1 answered'],
  ['account-canary-1', 'account-1', 'account-canary-1 answered'],
  ['account-1', 'account-2', 'account-1 answered'],
])('a wrong answer of %s to a retry, after %s, names the new version first', (servedBy, createdBy, start) => {
  const visit = new Visit({ isCandidate: (name) => name.includes('canary') });
  expect(() => visit.reject({ route: 'POST /api/transfers', servedBy, createdBy }, 'another id')).toThrow(
    new Error(`${start} POST /api/transfers wrongly: another id`),
  );
});
