import { createInterface } from 'node:readline/promises';

import { Failure } from '#client/failure.js';

/**
 * Asks at the terminal, unless the command has `--yes`.
 * @param purpose completes "Type yes to", for example `accept this loss`
 * @param otherwise the sentence for a refusal, for example `Nothing was promoted.`
 * @throws Failure unless the operator agrees
 */
export async function confirm(yes: true | undefined, purpose: string, otherwise: string): Promise<void> {
  if (yes) return;
  if (!process.stdin.isTTY) throw new Failure(`${otherwise} Add --yes to ${purpose}.`);
  // The terminal edits the line itself, because this program's output shows readline's control characters as text.
  const terminal = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  // Ctrl-C and Ctrl-D close the terminal without an answer.
  const close = (): void => terminal.close();
  process.once('SIGINT', close);
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const answer = await Promise.race([
    terminal.question(`Type "yes" to ${purpose}: `).catch(() => ''),
    closed,
  ]);
  process.off('SIGINT', close);
  close();
  if (answer.trim() !== 'yes') throw new Failure(otherwise);
}
