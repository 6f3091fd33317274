import { setTimeout as delay } from 'node:timers/promises';
import { Injectable, Optional, type INestApplication } from '@nestjs/common';
import { ServiceServer } from '../calls/service-server.js';
import { HeartbeatsConfig } from '../config/heartbeats-config.js';
import { InstanceConfig } from '../config/instance-config.js';
import { TransportConfig } from '../config/transport-config.js';
import { Health } from '../health/health.js';
import { Logger } from '../logging/logger.js';
import { HeartbeatSender } from '../membership/heartbeat-sender.js';
import { MembershipView } from '../membership/members-view.js';
import { followReplacements } from '../membership/stop-turn.js';
import { tracer } from '../spans/tracer.js';

export const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/** nginx can open all its connections to an instance at once. Beyond this number, they would time out. */
const maxUnacceptedConnections = 4_096;

/** Time for the requests in flight after a signal to stop. */
const shutdownMs = 8_000;

/**
 * Time that a process continues to serve after it has announced its end. The control plane publishes this at
 * once, nginx follows within half a second, and requests on their way still arrive.
 */
const lameDuckMs = 1_500;

/** Opens the servers after all lifecycle hooks of the start, and leaves the traffic before any hook of the shutdown. */
@Injectable()
export class ProcessLife {
  constructor(
    private readonly config: InstanceConfig,
    private readonly health: Health,
    readonly logger: Logger,
    @Optional() private readonly transport?: TransportConfig,
    @Optional() private readonly server?: ServiceServer,
    @Optional() private readonly view?: MembershipView,
    @Optional() private readonly heartbeats?: HeartbeatSender,
    @Optional() private readonly heartbeatsConfig?: HeartbeatsConfig,
  ) {}

  async listen(app: INestApplication): Promise<void> {
    const { http } = this.config;
    const callAddress = this.transport?.callAddress;
    await app.init();
    if (callAddress !== undefined) await this.server?.listen(callAddress);
    await app.listen(http.port, http.host, maxUnacceptedConnections as never);
  }

  stopOnSignal(app: INestApplication): void {
    const { config, view, heartbeats, logger } = this;
    const maxTurnWaitMs = this.heartbeatsConfig?.maxTurnWaitMs ?? 0;
    const waitForTurn =
      view === undefined || maxTurnWaitMs === 0
        ? undefined
        : followReplacements(config, maxTurnWaitMs, view, () => heartbeats?.isHeard !== false);
    let isStopping = false;
    for (const signal of stopSignals)
      process.on(signal, () => {
        if (isStopping) return;
        isStopping = true;
        if (signal !== 'SIGTERM' || waitForTurn === undefined) return void this.stop(app, signal);
        logger.info('serving until no other process is being replaced');
        void waitForTurn().then(() => this.stop(app, signal));
      });
    logger.info({ http: config.http, calls: this.transport?.callAddress }, 'ready');
  }

  /**
   * Stops in this order: readiness fails, the other processes stop sending requests, the requests in flight
   * finish, and the connections close. With SIGINT the whole shop stops, so there is no wait for the others.
   */
  private async stop(app: INestApplication, signal: string): Promise<void> {
    const { logger } = this;
    logger.info({ signal }, 'stopping');
    this.health.drain();
    await this.leaveTraffic(signal === 'SIGTERM' ? lameDuckMs : 0);
    let part = '';
    setTimeout(() => {
      logger.warn({ part, open: process.getActiveResourcesInfo() }, 'not everything ended in time');
      process.exit(0);
    }, shutdownMs);
    const end = async (name: string, work: Promise<void> | undefined): Promise<void> => {
      part = name;
      await work?.catch((err: unknown) => logger.warn({ err }, 'a part did not stop cleanly'));
    };
    await end('calls', this.server?.close());
    await end('application', app.close());
    await end('spans', tracer?.close());
    logger.info('stopped');
    process.exit(0);
  }

  /** Continues to serve until the other processes have stopped sending requests, if the control plane can tell them. */
  private async leaveTraffic(waitMs: number): Promise<void> {
    if (this.heartbeats?.isHeard !== true) return;
    const own = this.view?.current()?.members.find(({ name }) => name === this.config.name);
    this.heartbeats.leave();
    // A drained process gets no requests, and need not wait.
    if (own?.draining !== true) await delay(waitMs);
  }
}
