import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from '@jest/globals';

/** Expects a golden file or a generated page to equal `text`. With `UPDATE=1`, the file is rewritten first. */
export function expectGenerated(file: string, text: string): void {
  if (process.env['UPDATE'] === '1') writeFileSync(file, text);
  expect(text).toBe(readFileSync(file, 'utf8'));
}
