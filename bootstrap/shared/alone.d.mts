export function alone<T>(work: () => Promise<T> | T, subject?: string, onWait?: () => void): Promise<T>;
