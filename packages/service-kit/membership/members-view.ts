import { usableMembers } from '#protocols/failure-detector/usable-members.js';
import { isServiceOverloaded } from '../overload/overload-state.js';
import { acceptView, type MemberView, type View } from '#contract/membership/view.js';

/** Latest view of all members. It stays in use while the control plane is unavailable. */
export class MembershipView {
  private view: View | undefined;
  private readonly listeners = new Set<() => void>();

  /** @param keepShare 0 to 1: if fewer members of a service are alive, dead ones get requests too */
  constructor(private readonly keepShare: number) {}

  /** Undefined before the first view: the configured instances are in use then. */
  current(): View | undefined {
    return this.view;
  }

  /** Members of a service that get requests; none before the first view. */
  members(service: string): readonly MemberView[] {
    const all = this.view?.members.filter((member) => member.service === service) ?? [];
    return usableMembers(all, this.keepShare);
  }

  isOverloaded(service: string): boolean {
    return isServiceOverloaded(this.members(service));
  }

  /** @returns the function that removes the listener */
  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  update(told: View): void {
    const accepted = acceptView(this.view, told);
    if (accepted === this.view) return;
    this.view = accepted;
    for (const listener of this.listeners) listener();
  }
}
