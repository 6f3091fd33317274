/**
 * Larger batches gain little. They would also count as more than half of the reads that `Admission` allows by default,
 * and so look like an overload.
 */
const maxBatchSize = 32;

/**
 * Starts the requests that arrive in one turn of the event loop together, at the end of that turn. Their promises then
 * interleave, so each step runs for the whole batch while its code is in the processor's caches, and the responses leave
 * together. A lone request waits for no other request.
 */
export class RequestBatches {
  private open: (() => void)[] | undefined;

  add(start: () => void): void {
    if (this.open !== undefined && this.open.length < maxBatchSize) {
      this.open.push(start);
      return;
    }
    const batch = (this.open = [start]);
    setImmediate(() => {
      if (this.open === batch) this.open = undefined;
      for (const startRequest of batch) startRequest();
    });
  }
}
