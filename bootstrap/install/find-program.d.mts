export function findProgram(name: string, folders?: readonly string[]): string | undefined;
