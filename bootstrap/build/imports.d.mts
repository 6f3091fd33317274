export function withImports(entries: readonly string[]): string[];
