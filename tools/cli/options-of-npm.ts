import type { Command } from 'commander';

/** npm keeps the options before `--` for itself, so `npm run deploy --dry-run` would really deploy. */
export function refuseOptionsOfNpm(command: Command, script: string): void {
  const kept = command.options.find((option) => process.env[`npm_config_${option.name().replace('-', '_')}`]);
  if (kept)
    command.error(`npm has taken ${kept.long} for itself. Write the options after \`npm run ${script} --\`.`);
}
