import { Problem } from '#contract/errors/problem.js';
import type { MemberView, View } from '#contract/membership/view.js';
import type { FrontDoorFollower } from '#nginx/front-door-follower.js';
import { fullWeight } from '#protocols/balancing/strategy.js';

type Instance = Pick<MemberView, 'name' | 'service' | 'httpAddress' | 'canaryPercent'>;

const epoch = 1;

/** Drains at the stages without a control plane. The launcher gives nginx a view in which all instances are alive. */
export class FrontDoorDrains {
  /** One entry for each drain, so a name can occur twice. */
  private readonly drained: string[] = [];
  private version = 0;

  constructor(
    private readonly instances: readonly Instance[],
    private readonly follower: Pick<FrontDoorFollower, 'followView'>,
  ) {}

  /** @throws Problem if no other instance of the service would get requests */
  drain(name: string): { view: Pick<View, 'epoch' | 'version'>; undrain: () => void } {
    const { instances, drained } = this;
    const service = instances.find((one) => one.name === name)?.service;
    if (service === undefined) throw new Problem('unknown-member', `${name} is not behind nginx`);
    const others = instances.filter((one) => one.service === service && one.name !== name);
    if (others.every((one) => drained.includes(one.name))) throw new Problem('last-member');
    const isNew = !drained.includes(name);
    drained.push(name);
    if (isNew) this.publish();
    const undrain = (): void => {
      drained.splice(drained.indexOf(name), 1);
      if (!drained.includes(name)) this.publish();
    };
    return { view: { epoch, version: this.version }, undrain };
  }

  private publish(): void {
    const members = this.instances.map((instance): MemberView => ({
      ...instance,
      grpcAddress: '',
      rpcAddress: '',
      state: 'alive',
      draining: this.drained.includes(instance.name),
      weight: fullWeight,
      slowStartShare: 1,
      overloaded: false,
    }));
    // Empty settings leave those of the plan.
    const balancing = { frontDoor: '', grpc: '', adaptive: false };
    const version = ++this.version;
    this.follower.followView({
      epoch,
      version,
      settled: true,
      detector: 'periodic',
      balancing,
      shedding: '',
      members,
    });
  }
}
