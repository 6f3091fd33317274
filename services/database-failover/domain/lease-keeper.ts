import type { Logger } from '#service-kit/logging/logger.js';
import { timings } from '#protocols/failover/timings.js';

/** A reading of the lease on a server, and the times of request and response on the clock of the database failover. */
export interface LeaseReading {
  /** Number of the latest renewal. */
  readonly renewal: number;
  /** The server's wall clock, in PostgreSQL's format. */
  readonly clock: string;
  readonly askedAtMs: number;
  readonly readAtMs: number;
}

export interface LeaseContent {
  readonly epoch: number;
  readonly synchronous: string;
  readonly synchronousReplicas: number;
}

export interface LeaseHolder {
  readonly name: string;
  read(): Promise<LeaseReading>;
  /** @returns the reading after the renewal */
  renew(reading: LeaseReading, content: LeaseContent): Promise<LeaseReading>;
}

/** Informed of every renewal, for the decisions about a failover. */
export interface LeaseBook {
  /** Called before a renewal is sent. The lease may last from this reading on. */
  renewing(reading: LeaseReading): void;
  renewed(content: LeaseContent, reading: LeaseReading): void;
  /** A reading or a renewal has succeeded, and `keep` may have further work. */
  idle(): void;
}

/** Renews the lease of the current primary, one renewal at a time. */
export class LeaseKeeper {
  private reading: { readonly holder: string; readonly value: LeaseReading } | undefined;
  private inForce: LeaseContent | undefined;
  private startedAtMs = Number.NEGATIVE_INFINITY;
  private urgentRenewals = 0;
  private busy = false;
  private isFailing = false;

  constructor(
    private readonly book: LeaseBook,
    private readonly nowMs: () => number,
    private readonly logger: Logger,
    /** Replicas derive their lag from the renewals. */
    private readonly renewMs: number = timings.renewMs,
  ) {}

  /** Content of the lease, as last confirmed by the primary. */
  get confirmed(): LeaseContent | undefined {
    return this.inForce;
  }

  /** Renews the lease if it is due, or its content has changed. */
  keep(holder: LeaseHolder, content: LeaseContent): void {
    const isDue = this.urgentRenewals > 0 || this.nowMs() - this.startedAtMs >= this.renewMs;
    if (this.busy || (!isDue && isSame(content, this.inForce))) return;
    this.busy = true;
    const reading = this.usableReading(holder);
    const work = reading === undefined ? this.read(holder) : this.renew(holder, reading, content);
    work.then(
      () => {
        this.busy = false;
        this.book.idle();
      },
      (error: unknown) => {
        this.busy = false;
        this.inForce = undefined;
        if (!this.isFailing) this.logger.warn({ err: error, member: holder.name }, 'cannot renew the lease');
        this.isFailing = true;
      },
    );
  }

  /** Processes trust a lease after two renewals, so these follow at once. */
  private async read(holder: LeaseHolder): Promise<void> {
    this.reading = { holder: holder.name, value: await holder.read() };
    this.urgentRenewals = 2;
  }

  private async renew(holder: LeaseHolder, reading: LeaseReading, content: LeaseContent): Promise<void> {
    this.startedAtMs = this.nowMs();
    this.urgentRenewals = Math.max(0, this.urgentRenewals - 1);
    this.reading = undefined;
    this.book.renewing(reading);
    const next = await holder.renew(reading, content);
    this.book.renewed(content, reading);
    this.reading = { holder: holder.name, value: next };
    this.inForce = content;
    this.isFailing = false;
  }

  /** An old reading would create a lease that expires soon. */
  private usableReading({ name }: LeaseHolder): LeaseReading | undefined {
    if (this.reading?.holder !== name) return undefined;
    const { value } = this.reading;
    return this.nowMs() - value.readAtMs < timings.leaseMs / 3 ? value : undefined;
  }
}

function isSame(one: LeaseContent, other: LeaseContent | undefined): boolean {
  return (
    one.epoch === other?.epoch &&
    one.synchronous === other.synchronous &&
    one.synchronousReplicas === other.synchronousReplicas
  );
}
