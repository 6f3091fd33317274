import { z } from 'zod';

/** The customer's input for the added services of an order, by the name of the service. */
export type OrderData = Readonly<Record<string, unknown>>;

/** For each service, as JSON in UTF-8. The coordinator's log and each message of the branch contain the data. */
export const maxDataBytes = 4_096;
/** Levels of objects and arrays. Deeper data could exhaust the stack of code that reads it recursively. */
export const maxDataDepth = 16;

const ofService = z.unknown().superRefine((data, context) => {
  const defect = findDefect(data, []);
  if (defect !== undefined) context.addIssue({ code: 'custom', ...defect });
  else if (new TextEncoder().encode(JSON.stringify(data)).length > maxDataBytes)
    context.addIssue({ code: 'custom', message: `must have at most ${maxDataBytes} bytes as JSON` });
});

/** Checks only that the shop can store and send the data. The schema of each service checks its content. */
export const orderDataSchema = z.record(z.string(), ofService).meta({
  description: `Input for the added services that have a branch in the order, by the name of the service. At most ${maxDataBytes} bytes each.`,
  example: {},
});

interface Defect {
  readonly path: string[];
  readonly message: string;
}

function findDefect(value: unknown, path: string[]): Defect | undefined {
  if (typeof value === 'string' && !isStorable(value))
    return { path, message: 'must not contain U+0000 or a lone surrogate' };
  // JSON.parse reads 1e999 as Infinity, which JSON.stringify would turn into null.
  if (typeof value === 'number' && !Number.isFinite(value)) return { path, message: 'is too large a number' };
  if (typeof value !== 'object' || value === null) return undefined;
  if (path.length >= maxDataDepth) return { path: [], message: `must have at most ${maxDataDepth} levels` };
  for (const [key, member] of Object.entries(value)) {
    if (!isStorable(key)) return { path, message: 'must not have a key with U+0000 or a lone surrogate' };
    const defect = findDefect(member, [...path, key]);
    if (defect !== undefined) return defect;
  }
  return undefined;
}

/** True if PostgreSQL's jsonb accepts the text. */
function isStorable(text: string): boolean {
  return text.isWellFormed() && !text.includes('\0');
}
