import type { ProcessKind } from '../state/run-record.js';
import type { SystemUser } from '../system/system-user.js';

/** Reason of a start. `replaced`: the process was killed so that it can start in a new role. */
export type StartReason = 'first' | 'died' | 'replaced';

/** Start, readiness check and stop of a process. */
export interface ProcessPlan {
  readonly name: string;
  readonly kind: ProcessKind;
  readonly port: number;
  readonly grpcPort?: number | undefined;
  readonly command: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingFolder: string;
  /** Absent: the user of the launcher. */
  readonly user?: SystemUser | undefined;
  readonly stopSignal: NodeJS.Signals;
  /** Runs at a lower priority than nginx, the control plane and the database failover. */
  readonly inBackground?: boolean;
  /** Number of ends before the process was ready for the first time, after which the start has failed. */
  readonly startAttempts: number;
  readonly isReady: () => Promise<boolean>;
  /** Whether the process responds, even if it is not ready. */
  readonly isAlive?: () => Promise<boolean>;
  /** No other process waits for this one. */
  readonly isOptional?: boolean;
  /**
   * Removes remains of a killed process. Resolves when the new process may start.
   * @param stopped aborts if the process is stopped meanwhile. The stop then waits for this function to return.
   */
  readonly beforeStart?: (reason: StartReason, stopped: AbortSignal) => Promise<void>;
  /** Frees what an ended process still holds. A stop waits for it, and it must not reject. */
  readonly afterEnd?: () => Promise<void>;
  /** Receives the messages of the process, which then has a channel to the launcher. */
  readonly onMessage?: (message: unknown) => void;
}
