export const root: string;
export const isCheckout: boolean;
export function listFiles(folder: string, ending: string): string[];
export function listSources(): string[];
export function hashFiles(paths: readonly string[], extra?: string): string;
export function readVersion(): string;
