import { describe, expect, it } from '@jest/globals';
import { AttemptLimit } from '#service-kit/auth/attempt-limit.js';
import { Sessions } from './sessions.js';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

function newClock(): { nowMs: () => number; advance: (ms: number) => void } {
  let nowMs = 1_800_000_000_000;
  return { nowMs: () => nowMs, advance: (ms) => void (nowMs += ms) };
}

describe('a session', () => {
  it.each(['visitor', 'operator'] as const)('has the role %s until it expires after 12 hours', (role) => {
    const clock = newClock();
    const sessions = new Sessions('admin', clock.nowMs);
    const { token, expiresAtMs } = sessions.open(role);
    expect(expiresAtMs).toBe(clock.nowMs() + 12 * hourMs);
    clock.advance(12 * hourMs);
    expect(sessions.read(token)).toMatchObject({ role });
    clock.advance(1);
    expect(sessions.read(token)).toBeUndefined();
  });

  it('cannot be changed into an operator session', () => {
    const sessions = new Sessions('admin');
    const [content = '', signature] = sessions.open('visitor').token.split('.');
    const text = Buffer.from(content, 'base64url').toString().replace('visitor', 'operator');
    const forged = Buffer.from(text).toString('base64url');
    expect(sessions.read(`${forged}.${signature}`)).toBeUndefined();
  });

  it.each(['', '.', 'text', 'e30.', 'admin'])('is not opened by the token "%s"', (token) =>
    expect(new Sessions('admin').read(token)).toBeUndefined(),
  );

  it('survives a restart of the console, and keeps its customer', () => {
    const { token } = new Sessions('admin').open('operator');
    const [before, after] = [new Sessions('admin'), new Sessions('admin')];
    const session = after.read(token);
    expect(session).toMatchObject({ role: 'operator' });
    expect(session).toEqual(before.read(token));
    if (session !== undefined) expect(after.secretOf(session)).toBe(before.secretOf(session));
  });

  it('ends with a new admin token', () => {
    const { token } = new Sessions('admin').open('operator');
    expect(new Sessions('new admin').read(token)).toBeUndefined();
  });
});

describe('a code', () => {
  it('works once', () => {
    const sessions = new Sessions('admin');
    const { code } = sessions.newCode();
    expect(code).toMatch(/^[\w-]{22}$/);
    expect([sessions.redeem(code), sessions.redeem(code)]).toEqual([true, false]);
  });

  it('expires after 10 minutes', () => {
    const clock = newClock();
    const sessions = new Sessions('admin', clock.nowMs);
    const [early, late] = [sessions.newCode().code, sessions.newCode().code];
    clock.advance(10 * minuteMs);
    expect(sessions.redeem(early)).toBe(true);
    clock.advance(1);
    expect(sessions.redeem(late)).toBe(false);
  });

  it('replaces the oldest of a hundred unused codes', () => {
    const sessions = new Sessions('admin');
    const codes = Array.from({ length: 101 }, () => sessions.newCode().code);
    expect(codes.filter((code) => sessions.redeem(code))).toEqual(codes.slice(1));
  });
});

it('allows each address ten failed attempts a minute', () => {
  const clock = newClock();
  const limit = new AttemptLimit(clock.nowMs);
  for (let failures = 0; failures < 10; failures += 1) {
    expect(limit.isReached('10.0.0.1')).toBe(false);
    limit.countFailure('10.0.0.1');
  }
  expect([limit.isReached('10.0.0.1'), limit.isReached('10.0.0.2')]).toEqual([true, false]);
  clock.advance(minuteMs);
  expect(limit.isReached('10.0.0.1')).toBe(false);
});
