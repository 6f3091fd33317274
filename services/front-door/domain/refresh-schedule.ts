/** DNS may give a pod's former address for this long after the control plane has reported its successor. */
const settleMs = 30_000;
const calmIntervalMs = 5_000;

/**
 * Decides when the front door looks up all names and renders its configuration. An instance with a new address also
 * changes the control plane's view, so rare look-ups suffice while that view stays the same.
 */
export class RefreshSchedule {
  private viewStamp: string | undefined;
  private changedAtMs = 0;
  private refreshedAtMs = 0;

  /**
   * True if the caller must refresh now.
   *
   * @param viewStamp identifies the current view; undefined without a control plane, or while it does not respond
   */
  takeTurn(viewStamp: string | undefined, nowMs: number): boolean {
    if (viewStamp === undefined || viewStamp !== this.viewStamp) this.changedAtMs = nowMs;
    this.viewStamp = viewStamp;
    if (nowMs - this.changedAtMs > settleMs && nowMs - this.refreshedAtMs < calmIntervalMs) return false;
    this.refreshedAtMs = nowMs;
    return true;
  }
}
