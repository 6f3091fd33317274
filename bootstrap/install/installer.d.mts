import type { SystemPart } from './system-parts.mjs';

export function findInstaller(parts: readonly SystemPart[]): {
  readonly shown: string;
  readonly note?: string;
};
export const withoutRoot: { readonly note: string; readonly command: string };
