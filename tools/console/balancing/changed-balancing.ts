import type { Balancing, BalancingChange, BalancingClient } from '#client/balancing-client.js';
import { ConsoleProblem } from '../http/console-problem.js';

/** A setting such as `frontDoor`, or the weight of the instance of this name. */
interface Setting {
  readonly name: string;
  readonly isWeight: boolean;
  /** The values that may be in force because of this class. There are two after a change without a response. */
  readonly written: unknown[];
  readonly former: unknown;
}

/** Changes the balancing of a shop, and takes back exactly these changes. */
export class ChangedBalancing {
  private readonly changed = new Map<string, Setting>();

  constructor(private readonly client: Pick<BalancingClient, 'read' | 'change'>) {}

  async change(change: BalancingChange): Promise<void> {
    const before = await this.client.read();
    const { weights = {}, ...others } = change;
    // The shop then reports only the adapted weights, so the former weight would be unknown.
    if (before.adaptive && change.weights !== undefined)
      throw new ConsoleProblem(
        'not-here',
        'The weights follow the load: `balance set --adaptive off` ends that',
      );
    const unknown = Object.keys(weights).find((name) => !Object.hasOwn(before.weights, name));
    if (unknown !== undefined) throw new ConsoleProblem('unknown-process', `${unknown} does not run`);
    // The notes come first, because a change without a response may have had its effect.
    const values = Object.entries({ ...others, ...weights });
    for (const [name, value] of values) {
      const isWeight = name in weights;
      const [known, current] = [this.changed.get(name), valueOf(before, { name, isWeight })];
      const former = known?.written.includes(current) ? known.former : current;
      this.changed.set(name, { name, isWeight, former, written: [current, value] });
    }
    await this.client.change(change);
    for (const [name] of values) this.changed.get(name)?.written.shift();
  }

  /** Keeps a setting that someone else has changed since. @throws Error unless the former values were read back */
  async restore(): Promise<void> {
    for (const setting of this.changed.values()) {
      const { name, isWeight, written, former } = setting;
      const current = valueOf(await this.client.read(), setting);
      if (current === undefined || written.includes(current)) {
        await this.client.change(isWeight ? { weights: { [name]: Number(former) } } : { [name]: former });
        if ((valueOf(await this.client.read(), setting) ?? former) !== former)
          throw new Error(`The shop did not restore the balancing of ${name}`);
      }
      this.changed.delete(name);
    }
  }
}

/** Returns undefined for a weight that the shop does not report: it is adaptive, or its instance is down. */
function valueOf(balancing: Balancing, { name, isWeight }: Pick<Setting, 'name' | 'isWeight'>): unknown {
  if (!isWeight) return balancing[name as keyof Balancing];
  return balancing.adaptive ? undefined : balancing.weights[name];
}
