import type { RecordedStatement } from './recording-sql.js';

/**
 * Script for `pgbench -M simple`. Statements are prepared explicitly, once for each connection, and executed
 * by name. They are therefore planned as rarely as those of the services. Names of prepared transactions must
 * be literals, which `-M prepared` cannot build from variables.
 */
export function renderScript(
  variables: readonly string[],
  statements: readonly RecordedStatement[],
  body: readonly string[],
): string {
  return [
    '\\if :ready = 0',
    ...statements.map(({ name, text }) => `PREPARE "${name}" AS ${text.trim()};`),
    '\\set ready 1',
    '\\endif',
    ...variables.map((variable) => `\\set ${variable}`),
    ...body,
    '',
  ].join('\n');
}

export function renderExecute({ name, values }: RecordedStatement): string {
  return values.length === 0 ? `EXECUTE "${name}";` : `EXECUTE "${name}"(${values.map(literal).join(', ')});`;
}

function literal(value: unknown): string {
  if (value === null) return 'NULL';
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return `'${value.replaceAll("'", "''")}'`;
  if (Array.isArray(value)) return literal(`{${value.map(element).join(',')}}`);
  throw new Error(`A statement has a value of an unknown kind: ${JSON.stringify(value)}`);
}

/** Element in the text form of an array, with the type from the statement. */
function element(value: unknown): string {
  if (typeof value === 'string') return `"${value.replaceAll(/["\\]/g, '\\$&')}"`;
  return value === null || typeof value === 'number' ? String(value) : literal(value);
}
