import type { Option } from 'commander';
import type { ControlClient } from '#client/control-client.js';
import type { DurationUnit } from '#input/duration.js';
import type { StateFolder } from '#launcher/state/state-folder.js';

/** The functions of tools/cli that a lab's subcommands need. They are passed in, because labs do not import tools/cli. */
export interface CommandParts {
  readonly wholeNumber: (min: number, max: number) => (text: string) => number;
  readonly duration: (min: number, max: number, unit?: DurationUnit) => (text: string) => number;
  readonly jsonOption: () => Option;
  readonly stateOption: () => Option;
  readonly printJson: (content: unknown) => void;
  readonly findLaunchedShop: (statePath: string) => {
    readonly control: ControlClient;
    readonly launched: { readonly state: StateFolder } | undefined;
  };
}
