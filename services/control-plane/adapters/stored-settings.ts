import { setTimeout as delay } from 'node:timers/promises';
import type { z } from 'zod';
import type { Logger } from '#service-kit/logging/logger.js';
import type { StoreClient } from '#service-kit/store/store-client.js';

const deadlineMs = 1_000;
const retryMs = 500;
/** A change does not wait longer for the store: settings must also work while it is unavailable. */
const maxWaitMs = 1_500;

const keyOf = ({ prefix }: StoreClient, name: string): Buffer =>
  Buffer.from(`${prefix}control-plane/${name}`);

/** Keeps settings in the replicated store, so that they survive a restart of the control plane. */
export class StoredSettings {
  /** Latest values that the store does not have yet. */
  private readonly unsaved = new Map<string, object>();
  private readonly saving = new Set<string>();
  private readonly end = new AbortController();

  /** @param store undefined at stages without one: the settings are in memory only */
  constructor(
    private readonly store: StoreClient | undefined,
    private readonly logger: Logger,
  ) {}

  /** Reads a setting of an earlier run. An operator's change that comes first has precedence. */
  async restore<Value>(
    name: string,
    schema: z.ZodType<Value>,
    restored: (value: Value) => void,
  ): Promise<void> {
    while (this.store !== undefined && !this.end.signal.aborted && !this.unsaved.has(name)) {
      const result = await this.store.range({ key: keyOf(this.store, name) }, deadlineMs);
      if (result.outcome !== 'success') {
        await this.pause();
        continue;
      }
      const [kv] = result.reply.kvs;
      if (kv === undefined || this.unsaved.has(name)) return;
      const value = schema.safeParse(parseJson(kv.value));
      if (value.success) restored(value.data);
      else this.logger.warn({ name }, 'the stored setting is invalid, and is ignored');
      return;
    }
  }

  /** Returns when the store has the value, or after 1.5 s. Then it continues to try. */
  async save(name: string, value: object): Promise<void> {
    if (this.store === undefined) return;
    this.unsaved.set(name, value);
    await Promise.race([this.write(name, this.store), delay(maxWaitMs, undefined, { ref: false })]);
  }

  close(): void {
    this.end.abort();
    this.store?.close();
  }

  /** One write at a time: an old value must not arrive behind a new one. */
  private async write(name: string, store: StoreClient): Promise<void> {
    if (this.saving.has(name)) return;
    this.saving.add(name);
    for (let value = this.unsaved.get(name); value !== undefined; value = this.unsaved.get(name)) {
      if (this.end.signal.aborted) return;
      const bytes = Buffer.from(JSON.stringify(value));
      const { outcome } = await store.put({ key: keyOf(store, name), value: bytes }, deadlineMs);
      if (outcome !== 'success') {
        this.logger.warn({ name, outcome }, 'the store does not have the latest setting yet');
        await this.pause();
      } else if (this.unsaved.get(name) === value) this.unsaved.delete(name);
    }
    this.saving.delete(name);
  }

  private async pause(): Promise<void> {
    await delay(retryMs, undefined, { ref: false });
  }
}

function parseJson(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString());
  } catch {
    return undefined;
  }
}
