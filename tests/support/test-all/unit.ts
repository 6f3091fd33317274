import type { Command } from 'commander';

/** One command of the gate or of the search, whose result is stored. */
export interface Unit {
  /** A part before a slash names a group, such as `cluster`. */
  readonly name: string;
  /** An estimate for two cores. It counts only until the unit has passed in this checkout. */
  readonly minutes: number;
  /** The script that Node runs, and its arguments. */
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** True if tests may skip themselves, as in `.ci/run`. Otherwise a skipped test keeps the unit from passing. */
  readonly allowsSkips?: true;
  /** The seed in `command` or `env`, if the search has drawn one. */
  readonly seed?: number;
}

/** @param script the name of a file in bootstrap/scripts, or `test` for `npm test` */
export function newUnit(name: string, minutes: number, script: string, ...args: string[]): Unit {
  const folder = script === 'test' ? 'bootstrap' : 'bootstrap/scripts';
  return { name, minutes, command: [`${folder}/${script}.mjs`, ...args] };
}

/** Returns the units and groups with these names, or all units if there is no name. */
export function selectUnits<One extends Unit>(
  all: readonly One[],
  names: readonly string[],
  command: Command,
): One[] {
  const unknown = names.find((name) => !all.some((unit) => hasName(unit, name)));
  if (unknown !== undefined) {
    const similar = all.find(({ name }) => name.endsWith(`/${unknown}`));
    const advice = similar ? `did you mean ${similar.name}?` : '--list prints the units';
    command.error(`error: no unit or group is called "${unknown}"; ${advice}`);
  }
  return all.filter((unit) => names.length === 0 || names.some((name) => hasName(unit, name)));
}

const hasName = (unit: Unit, name: string): boolean => `${unit.name}/`.startsWith(name.replace(/\/?$/, '/'));
