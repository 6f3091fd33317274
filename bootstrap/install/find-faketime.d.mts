export function findFaketime(options?: { forThreads?: boolean }): string | undefined;
