import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { ClosingConnections } from './closing-connections.js';

const folder = mkdtempSync(join(tmpdir(), 'closing-'));
afterAll(() => {
  jest.useRealTimers();
  rmSync(folder, { recursive: true });
});

it.each([false, true])(
  'keeps the file during a reload, and afterwards only for evolve (%s)',
  async (isHeld) => {
    jest.useFakeTimers();
    const path = join(folder, String(isHeld));
    const closing = new ClosingConnections(path);
    const mayReload = closing.beforeReload();
    closing.hold(isHeld);
    expect(existsSync(path)).toBe(true);
    jest.runAllTimers();
    await mayReload;
    expect(existsSync(path)).toBe(isHeld);
  },
);
