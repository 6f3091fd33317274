import { expect, test } from '@jest/globals';
import type { Command } from 'commander';
import { newProgram } from './all-commands.js';

const samples = [
  '1',
  '10',
  '100',
  '10%',
  '0.5',
  '2s',
  '200ms',
  '1,4',
  '100/s',
  'order=1,browse=3',
  'order-1=300',
];

const toFullWidth = (text: string): string =>
  text.replace(/[^a-z-]/g, (sign) => String.fromCharCode(sign.charCodeAt(0) + 0xfee0));

function* listParsers(command: Command): Generator<[string, (text: string) => unknown]> {
  for (const input of [...command.options, ...command.registeredArguments]) {
    const parse = (text: string): unknown => {
      try {
        return input.parseArg?.(text, undefined);
      } catch {
        return undefined;
      }
    };
    // Free text, such as a header or a path, stays as it was typed.
    if (parse('any text?') === undefined) yield [`${command.name()} ${input.name()}`, parse];
  }
  for (const subcommand of command.commands) yield* listParsers(subcommand);
}

test('each option reads the full-width digits and signs of a Chinese keyboard like those of ASCII', () => {
  const read = (spell: (text: string) => string): string[] =>
    [...listParsers(newProgram())].flatMap(([name, parse]) =>
      samples
        .filter((sample) => parse(sample) !== undefined && parse(sample) !== sample)
        .map((sample) => `${name} ${sample}: ${JSON.stringify(parse(spell(sample)))}`),
    );
  const fullWidth = read(toFullWidth);
  expect(fullWidth).toEqual(read((text) => text));
  expect(fullWidth).toEqual(expect.arrayContaining(['evolve to 10: 10', 'load retry-budget 10%: 10']));
});
