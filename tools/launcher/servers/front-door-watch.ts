import { readFileSync } from 'node:fs';

import type { View } from '#contract/membership/view.js';
import { ViewWatcher } from '#service-kit/membership/view-watcher.js';
import { FrontDoorFollower, type Nginx } from '#nginx/front-door-follower.js';
import type { FrontDoor } from '#nginx/front-door.js';

import { FrontDoorDrains } from './front-door-drains.js';
import type { PlannedService } from '../plan/plan.js';
import type { StateFolder } from '../state/state-folder.js';

interface FrontDoorWatchParts {
  readonly nginx: Nginx;
  readonly planned: FrontDoor;
  readonly keepShare: number;
  readonly services: readonly PlannedService[];
  /** Address at which nginx reaches the instance that has this one. */
  readonly entranceOf: (address: string) => string;
  readonly state: StateFolder;
  readonly onLine: (text: string) => void;
}

export interface FrontDoorWatch {
  /** Absent where the control plane drains. */
  readonly drains?: FrontDoorDrains;
  close(): void;
}

/** Updates the upstreams of nginx from the view of the control plane, which nginx cannot read, or else from drains. */
export function watchFrontDoor(parts: FrontDoorWatchParts): FrontDoorWatch {
  const { nginx, planned, keepShare, services, entranceOf, state, onLine } = parts;
  const follower = new FrontDoorFollower({ planned, keepShare, nginx, onLine });
  const followView = (view: View): void => {
    const members = view.members.map((member) => ({
      ...member,
      httpAddress: entranceOf(member.httpAddress),
    }));
    follower.followView({ ...view, members });
  };
  const controlPlanePort = services.find(({ service }) => service === 'control-plane')?.httpPort;
  if (controlPlanePort === undefined) {
    const instances = services.map(({ name, service, httpPort, canaryPercent }) => ({
      name,
      service,
      canaryPercent,
      httpAddress: `127.0.0.1:${httpPort}`,
    }));
    return { drains: new FrontDoorDrains(instances, { followView }), close: () => follower.close() };
  }
  const watcher = new ViewWatcher({
    url: `http://127.0.0.1:${controlPlanePort}`,
    adminToken: readFileSync(state.adminTokenPath, 'utf8').trim(),
    onView: followView,
  });
  void watcher.run();
  return {
    close: () => {
      watcher.close();
      follower.close();
    },
  };
}
