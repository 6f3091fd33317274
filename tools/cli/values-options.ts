import type { Command } from 'commander';

/**
 * Adds the options that Helm has under the same names.
 * @param subject what the values describe, for example `the stage`
 */
export function addValuesOptions(command: Command, subject: string): Command {
  const collect = (text: string, earlier: string[] = []): string[] => [...earlier, text];
  return command
    .option(
      '-f, --values <file>',
      `YAML file with values of the chart, on top of those of ${subject}; repeatable, and later files win`,
      collect,
    )
    .option(
      '--set <key=value>',
      'value on top of all files, as in Helm, for example services.order.replicas=3; repeatable',
      collect,
    )
    .option('--set-string <key=text>', 'like --set, but the value is always a text', collect)
    .option('--set-json <key=json>', 'like --set, with a value in JSON', collect);
}
