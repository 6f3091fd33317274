import type { NewUser } from './new-user.js';

/**
 * Starts a process of the application, and returns its URL. The process is stopped after the check.
 * @param file exports `AppModule`; relative to the project's dist/
 */
export type StartApp = (file: string, variables: Record<string, string>) => Promise<string>;

/** A section of docs/guide/use-in-your-application.md, and how to try its code. */
export interface Section {
  readonly heading: string;
  /** Default: Express and Fastify. */
  readonly platforms?: readonly string[];
  /** The rest of the user's application, which the page does not show, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** Runs once for each platform and module system. Everything in `started` is ended afterwards. */
  readonly check: (rig: {
    startApp: StartApp;
    started: AsyncDisposableStack;
    user: NewUser;
  }) => Promise<void>;
}
