import { parse } from 'dotenv';
import { Failure } from '#client/failure.js';

/** Unlike dotenv, shells and kubectl take a `#` without a space before it as a part of the value. */
const keepHashes = (text: string): string => text.replace(/(?<=\S)#/g, '_');

const assignment = /^(export\s+)?[\w.-]+\s*=/;
/** The last line of a wrapped key looks like an empty variable. Unlike a name, it has two `=`, or letters in both cases. */
const base64End = /^[A-Za-z\d]+==$|^(?=.*[a-z])(?=.*[A-Z])([A-Za-z\d]{4})*[A-Za-z\d]{3}=$/;

/**
 * Returns a variable of a `.env` file. In a cluster, `kubectl create secret --from-env-file` reads the same file. It
 * knows no quotes, no `export` and no comment after a value, and takes all that follows `NAME=`.
 *
 * @throws Failure that names the line, but not the value, if dotenv and kubectl would read different values, or only a part of one
 */
export function readEnvValue(file: string, text: string, name: string): string | undefined {
  const variables = parse(keepHashes(text));
  const start = new RegExp(String.raw`^\s*(export\s+)?${name}\s*[=:]`);
  const lines = text.split(/\r?\n/).map((line, index) => ({ line: line.trimStart(), number: index + 1 }));
  const [first, second] = lines.filter(({ line }) => start.test(line));
  if (first === undefined) return undefined;
  if (second !== undefined)
    throw new Failure(
      `${file}:${second.number}: ${name} is already set in line ${first.number}. Remove one of the lines.`,
    );
  const next = lines.slice(first.number).find(({ line }) => line !== '' && !line.startsWith('#'));
  if (next !== undefined && (!assignment.test(next.line) || base64End.test(next.line)))
    throw new Failure(
      `${file}:${next.number}: this line is no NAME=VALUE, so it may belong to ${name} in line ${first.number}, but a value ` +
        `ends with its line. Write the value in one line, for example in base64. Or export ${name} in your shell.`,
    );
  if (keepHashes(first.line) === `${name}=${variables[name]}`) return first.line.slice(`${name}=`.length);
  throw new Failure(
    `${file}:${first.number}: a cluster would get another value for ${name} than this machine. Write the line as ` +
      `${name}=VALUE, without quotes, \`export\`, a comment, or spaces around the value. Or export ${name} in your shell.`,
  );
}
