import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { root } from '#bootstrap/shared/folders.mjs';

/** Runs Node, and sends a signal to it and its children, as a terminal does, when it has printed `text` to stderr. */
export async function interruptCommand(
  args: readonly string[],
  text: string,
  signal: NodeJS.Signals = 'SIGKILL',
): Promise<void> {
  const child = spawn(process.execPath, args, {
    cwd: root,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let output = '';
  child.stderr.on('data', (chunk: Buffer) => {
    if (!output.includes(text) && (output += String(chunk)).includes(text))
      process.kill(-Number(child.pid), signal);
  });
  const [exitCode] = (await once(child, 'exit')) as [number | null];
  assert.ok(
    output.includes(text) && exitCode !== 0,
    `the command was not interrupted at "${text}":\n${output}`,
  );
}
