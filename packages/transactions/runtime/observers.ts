/** The part of a logger that the runtime and the participants use. */
export type Log = Readonly<
  Record<'debug' | 'info' | 'warn' | 'error' | 'fatal', (details: object, message: string) => void>
>;

/** The parts of metrics that they use. The shop's `Metrics` has them all. */
export interface Durations {
  observe(labels: Record<string, string>, seconds: number): void;
}
export interface Count {
  inc(labels: Record<string, string>, count?: number): void;
}
export interface Level {
  set(value: number): void;
}

const ignore = (): void => undefined;

/** The metrics of a participant that no process publishes. */
export const noMetrics = {
  branches: { observe: ignore },
  messagesRejected: { inc: ignore },
  setsDivided: { inc: ignore },
};
