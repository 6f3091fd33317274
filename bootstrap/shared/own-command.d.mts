export function findOwnCommand(): string | undefined;
