import type { Progress } from '../shared/progress.mjs';

/** A program, with the names of its packages. */
export interface SystemPart {
  readonly program: string;
  /** The first stage that needs the program; 1 by default. */
  readonly minStage?: number;
  readonly apt: string;
  readonly brew: string;
  /** The Python package, for a program that Homebrew lacks. */
  readonly pipx?: string;
  readonly dnf?: string;
  readonly pacman?: string;
}
export const shopParts: readonly SystemPart[];
export const clockParts: readonly SystemPart[];
export const engineParts: readonly SystemPart[];
export const onDemandParts: readonly SystemPart[];
export const browserParts: readonly SystemPart[];
export function ensureSystemParts(
  progress: Progress,
  parts?: readonly SystemPart[],
  stage?: number,
): Promise<void>;
export function findBrowser(): string | undefined;
