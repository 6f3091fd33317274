/** The functions also work without their object. */
export interface Progress {
  step: <T>(
    title: string,
    work: (report: (text: string) => void) => Promise<T> | T,
    hasPassed?: (result: T) => boolean,
  ) => Promise<T>;
  line: (text: string) => void;
  elapsed: () => string;
}

export interface SharedProgress extends Progress {
  /** Sends all further lines to another reader too. Returns the function that ends this. */
  listen: (listener: (line: string) => void) => () => void;
}

export function newProgress(options?: { stream?: NodeJS.WriteStream }): SharedProgress;

export function seconds(ms: number): string;
