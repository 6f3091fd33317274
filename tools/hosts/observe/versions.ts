import { setTimeout as delay } from 'node:timers/promises';
import type { ControlClient } from '#client/control-client.js';
import { describeVersion } from '#contract/canaries.js';
import type { Pulse } from '#contract/console/pulse.js';

type Instance = Pick<Pulse, 'name' | 'version' | 'canaryPercent'>;

const pollMs = 2_000;
/** A report does not wait longer than this for the versions of a shop that is broken. */
const lastReadMs = 3_000;

/** The versions that each instance has run during a load, in their order. */
export class VersionLog {
  private readonly histories = new Map<string, string[]>();

  add(instances: readonly Instance[]): void {
    for (const instance of instances.filter(({ version }) => version !== undefined)) {
      const history = this.histories.get(instance.name) ?? [];
      const version = describeVersion(instance);
      if (history.at(-1) !== version) this.histories.set(instance.name, [...history, version]);
    }
  }

  /** Returns a sentence for a report, or undefined if all instances have run the same version throughout. */
  describe(): string | undefined {
    const groups = new Map<string, string[]>();
    for (const [name, history] of this.histories) {
      const text = history.join(', then ');
      groups.set(text, [...(groups.get(text) ?? []), name]);
    }
    if (groups.size <= 1 && [...this.histories.values()].every(({ length }) => length === 1))
      return undefined;
    const bySize = [...groups].sort(([, one], [, other]) => one.length - other.length);
    const rest = bySize.length === 1 ? 'all instances' : 'all others';
    const parts = bySize.map(
      ([text, names], index) => `${index === bySize.length - 1 ? rest : names.sort().join(', ')} ran ${text}`,
    );
    return `Versions: ${parts.join('; ')}.`;
  }
}

/** Runs `work`, and returns its result with a summary of the versions that ran during `work`. */
export async function withVersions<Result>(
  shop: { readonly control: ControlClient },
  work: () => Promise<Result>,
): Promise<[Result, string | undefined]> {
  const log = new VersionLog();
  /** Returns false without a control plane. Asking every process is too costly to repeat during a measurement. */
  const read = async (): Promise<boolean> => {
    // `control` throws without an admin token.
    const { members, processes } = shop.control;
    const view = await members.find();
    log.add(view?.members ?? (await processes.list()).flatMap(({ pulse }) => pulse ?? []));
    return view !== undefined;
  };
  // The shop may be down on purpose, so a failed read only leaves a gap.
  const tryRead = (): Promise<boolean> => read().catch(() => true);
  const ended = new AbortController();
  const poll = async (): Promise<void> => {
    while (await tryRead()) await delay(pollMs, undefined, { signal: ended.signal });
  };
  poll().catch(() => undefined);
  const result = await work().finally(() => ended.abort());
  await Promise.race([tryRead(), delay(lastReadMs, undefined, { ref: false })]);
  return [result, log.describe()];
}
