import { readFileSync } from 'node:fs';

import { ViewWatcher } from '#service-kit/membership/view-watcher.js';
import { FrontDoorFollower } from '#nginx/front-door-follower.js';
import type { FrontDoor } from '#nginx/front-door.js';

import { nginxOf } from './nginx.js';
import type { StateFolder } from './state-folder.js';
import type { ProcessPlan } from './process-supervisor.js';

interface FrontDoorWatchParts {
  readonly nginx: ProcessPlan;
  readonly planned: FrontDoor;
  readonly keepShare: number;
  readonly controlPlanePort: number;
  readonly state: StateFolder;
  /** Reloads the configuration of nginx. */
  readonly reload: () => void;
  readonly onLine: (text: string) => void;
}

/** Updates the upstreams of nginx from the view of the control plane, which nginx cannot read. */
export function watchFrontDoor(parts: FrontDoorWatchParts): { close(): void } {
  const { nginx, planned, keepShare, controlPlanePort, state, reload, onLine } = parts;
  const follower = new FrontDoorFollower({ planned, keepShare, nginx: nginxOf(nginx, reload), onLine });
  const watcher = new ViewWatcher({
    url: `http://127.0.0.1:${controlPlanePort}`,
    adminToken: readFileSync(state.adminTokenPath, 'utf8').trim(),
    onView: (view) => follower.followView(view),
  });
  void watcher.run();
  return {
    close: () => {
      watcher.close();
      follower.close();
    },
  };
}
