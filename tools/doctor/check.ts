/** The result of one check of `tristate doctor`. The shop starts despite a warning. */
export type Check = { readonly name: string; readonly found: string } & (
  | { readonly status: 'ok' }
  | { readonly status: 'warning' | 'failed'; /** A command for the user's shell. */ readonly fix: string }
);

export const passed = (name: string, found: string): Check => ({ name, status: 'ok', found });

export const warned = (name: string, found: string, fix: string): Check => ({
  name,
  status: 'warning',
  found,
  fix,
});

export const failed = (name: string, found: string, fix: string): Check => ({
  name,
  status: 'failed',
  found,
  fix,
});

export const gibibyte = 2 ** 30;

export const gibibytes = (bytes: number): string => `${(bytes / gibibyte).toFixed(1)} GiB`;

/** Compares versions such as 1.9.2 and 1.18 number by number. */
export const isAtLeast = (version: string, minimum: string): boolean =>
  version.localeCompare(minimum, 'en', { numeric: true }) >= 0;
