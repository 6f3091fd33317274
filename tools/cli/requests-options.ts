/** The options of `load` and `balance compare` for a user's file of requests. */
import { Option } from 'commander';

import { Failure } from '#client/failure.js';
import { namedFormats } from '#load/requests/log-format.js';
import { onlyOnce } from './options.js';

export interface RequestsOptions {
  readonly requests?: string;
  readonly logFormat?: string;
  readonly only?: readonly string[];
  readonly skip?: readonly string[];
  readonly allowWrites?: true;
}

/** @param conflicts the options that exclude `--requests` */
export function newRequestsOptions(conflicts: string[]): Option[] {
  const names = namedFormats.map(({ name }) => name).join(', ');
  return [
    new Option(
      '--requests <file>',
      'requests to send: an access log (also gzip or zstd), a list of paths, or JSON lines; - for standard input',
    )
      .argParser(onlyOnce('To replay several logs, join them: cat FILES | npx tristate … --requests -'))
      .conflicts(conflicts),
    new Option(
      '--log-format <format>',
      `the text of nginx's log_format, or ${names} (default: the first that fits)`,
    ),
    new Option('--only <path...>', 'send only the requests of --requests whose paths begin like this'),
    new Option('--skip <path...>', 'leave out the requests of --requests whose paths begin like this'),
    new Option(
      '--allow-writes',
      'also send the requests of --requests that may write, such as POST and DELETE',
    ),
  ];
}

export function requireRequestsFile(options: RequestsOptions): void {
  const stray = newRequestsOptions([]).find((option) => option.attributeName() in options);
  if (options.requests === undefined && stray !== undefined)
    throw new Failure(`${stray.long} needs --requests.`);
}
