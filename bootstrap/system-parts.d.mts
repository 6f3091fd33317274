/** A program, with the names of its packages. */
export interface SystemPart {
  readonly program: string;
  readonly apt: string;
  readonly brew: string;
  readonly dnf?: string;
  readonly pacman?: string;
}
export const shopParts: readonly SystemPart[];
export function findBrowser(): string | undefined;
