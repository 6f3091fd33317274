import type { Memory } from '#protocols/failover/cluster.js';
import { decideStart, mustBeReplaced, type FolderState } from '#protocols/failover/decide-start.js';
import type { SimulatedServer } from './server.js';

const startMs = 300;
const cloneMs = 500;

/** Starts each server in the role that the database failover has recorded, and clones it if necessary. */
export class SimulatedLauncher {
  private readonly downSinceMs = new Map<string, number>();

  constructor(
    private readonly servers: readonly SimulatedServer[],
    private readonly disk: { readonly memory: Memory },
    private readonly nowMs: () => number,
  ) {}

  step(): void {
    for (const server of this.servers) {
      if (server.isUp) {
        this.downSinceMs.delete(server.name);
        if (!this.isRecordLost(server) && mustBeReplaced(server.name, this.disk.memory, folderOf(server)))
          server.isUp = false;
      } else this.bringBack(server);
    }
  }

  private bringBack(server: SimulatedServer): void {
    const { primary } = this.disk.memory;
    const sinceMs = this.downSinceMs.get(server.name) ?? this.nowMs();
    this.downSinceMs.set(server.name, sinceMs);
    const downMs = this.nowMs() - sinceMs;
    const decision = this.isRecordLost(server)
      ? 'start'
      : decideStart({
          member: server.name,
          record: this.disk.memory,
          folder: folderOf(server),
          hasCrashed: true,
          quickDeaths: 0,
          heldMs: downMs,
          liveOthers: this.servers.filter(({ isUp }) => isUp).length,
          hasFailover: true,
          primaryForMs: 0,
          cloneAfterMs: 0,
        });
    if (decision === 'clone') {
      const source = this.servers.find(({ name }) => name === primary);
      const order = this.disk.memory.cloneOrders[server.name] ?? 0;
      if (downMs >= cloneMs && source?.answers === true && !source.isReplica)
        server.clone(source, order, this.nowMs());
    } else if (decision === 'start' && downMs >= startMs) {
      if (server.name !== primary) server.follows = primary;
      server.start(this.nowMs());
    }
  }

  /** As in postgres-server.sh, a record that is older than the server's epoch was lost, and deletes nothing. */
  private isRecordLost({ epoch }: SimulatedServer): boolean {
    return epoch > this.disk.memory.epoch;
  }
}

function folderOf({ isReplica, executedCloneOrder }: SimulatedServer): FolderState {
  return { exists: true, isStandby: isReplica, executedCloneOrder };
}
