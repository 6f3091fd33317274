export interface PostgresInstallation {
  /** Contains bin, lib and share. */
  readonly folder: string;
  readonly major: number;
}
export function listPostgres(): PostgresInstallation[];
export function explainMissingPostgres(): string;
export const OWN_POSTGRES: string;
