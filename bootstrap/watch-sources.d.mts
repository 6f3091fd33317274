export function watchSources(
  work: () => Promise<void>,
  options?: { files?: readonly string[]; folder?: string },
): Promise<() => void>;
