export const BUILT_IN_PROGRAMS: readonly string[];
export function listMainModules(): string[];
export function isBundled(main: string): boolean;
export function listOwnFiles(main: string): string[];
