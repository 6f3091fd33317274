export function watchSources(
  work: (nextChange: AbortSignal) => Promise<void>,
  options?: { files?: readonly string[]; folder?: string },
): Promise<() => void>;
