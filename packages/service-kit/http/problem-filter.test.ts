import { describe, expect, it } from '@jest/globals';
import { BadRequestException, HttpException, NotFoundException } from '@nestjs/common';
import { errorCodes, type ErrorCode } from '#contract/errors/codes.js';
import { Problem } from '#contract/errors/problem.js';
import { createLogger } from '../logging/logger.js';
import { ProblemFilter } from './problem-filter.js';
import { validationProblem } from './validation.js';

describe('an error is converted to problem details', () => {
  const filter = new ProblemFilter(createLogger({ name: 'test', service: 'order', logLevel: 'silent' }));
  const fromFastify = (statusCode: number): Error => Object.assign(new Error('inner detail'), { statusCode });

  it.each(Object.keys(errorCodes) as ErrorCode[])('with its code and status: %s', (code) => {
    const details = filter.toProblem(new Problem(code)).toDetails();
    const { http, title } = errorCodes[code];
    expect(details).toEqual({ type: `urn:tristate:problem:${code}`, title, status: http, code });
  });

  it.each<[string, unknown, number, string]>([
    ['a route that does not exist', new NotFoundException('Cannot GET /x'), 404, 'not-found'],
    ['a request that the framework rejects', new BadRequestException(), 400, 'bad-request'],
    ['a status without a code of its own', new HttpException('teapot', 418), 418, 'i-am-a-teapot'],
    ['such a status from Fastify', fromFastify(414), 400, 'bad-request'],
    ['a body that is too long', fromFastify(413), 413, 'body-too-large'],
    ['a media type', fromFastify(415), 415, 'unsupported-media-type'],
    ['an internal error of the framework', fromFastify(500), 500, 'internal'],
    ['a lock timeout', Object.assign(new Error(), { code: '55P03' }), 503, 'upstream-unavailable'],
    ['a statement timeout', Object.assign(new Error(), { code: '57014' }), 503, 'upstream-unavailable'],
    ['a bug', new TypeError('x is not a function'), 500, 'internal'],
    ['a string', 'thrown by a library', 500, 'internal'],
    ['nothing', undefined, 500, 'internal'],
  ])('for %s', (_, thrown, status, code) => {
    expect(filter.toProblem(thrown).toDetails()).toMatchObject({ status, code });
  });

  it('without internal information', () => {
    const secret = new Error('password=hunter2', { cause: new Error('SELECT * FROM accounts') });
    const shown = JSON.stringify(filter.toProblem(secret).toDetails());
    expect(shown).not.toMatch(/hunter2|SELECT|stack|\.ts|\.js/);
    expect(JSON.stringify(filter.toProblem(fromFastify(400)).toDetails())).not.toContain('inner detail');
    const caused = new Problem('upstream-unavailable', 'The inventory service does not respond', {
      cause: secret,
    });
    expect(JSON.stringify(filter.toProblem(caused).toDetails())).not.toContain('hunter2');
  });

  it('with the names of at most 20 invalid fields', () => {
    const problem = validationProblem([
      { message: 'too small', path: ['items', 0, { key: 'quantity' }] },
      { message: 'unrecognized', path: ['items', 1], keys: ['colour', 'size'] },
      { message: 'not an object' },
    ]);
    expect(problem.toDetails()).toMatchObject({
      status: 400,
      code: 'validation-failed',
      errors: [
        { field: 'items.0.quantity', message: 'too small' },
        { field: 'items.1.colour', message: 'is not a field of this request' },
        { field: 'items.1.size', message: 'is not a field of this request' },
        { field: '', message: 'not an object' },
      ],
    });
    const many = validationProblem(
      Array.from({ length: 5_000 }, (_, i) => ({ message: 'wrong', path: [i] })),
    );
    expect(many.errors).toHaveLength(20);
  });
});
