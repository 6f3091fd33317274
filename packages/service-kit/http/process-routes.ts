import { Injectable, Optional } from '@nestjs/common';
import type { FastifyInstance, FastifyReply, FastifyRequest, HTTPMethods, RouteHandlerMethod } from 'fastify';
import { z } from 'zod';
import { selfActionSchema, type Pulse } from '#contract/console/pulse.js';
import { gidSchema } from '#contract/gid.js';
import { sharedCluster } from '#contract/database/cluster-names.js';
import { gateChangeSchema } from '#contract/gate.js';
import { eventsPrefix } from '#contract/internal-paths.js';
import { ContextDatabases } from '#database/contexts/context-databases.js';
import { Callers } from '../auth/callers.js';
import { bearerToken, secretsEqual } from '../auth/secrets.js';
import { InstanceConfig } from '../config/instance-config.js';
import { Secrets } from '../config/read-secrets.js';
import { TransportConfig } from '../config/transport-config.js';
import { requestFaults } from '../disturbances/request-faults.js';
import type { EventsReply } from '../events/events-resource.js';
import { actOnSelf } from '../faults/self-actions.js';
import { Health } from '../health/health.js';
import { Logger } from '../logging/logger.js';
import { Metrics } from '../metrics/metrics.js';
import { Admission } from '../overload/admission.js';
import { EventRecorder } from '../trace/event-recorder.js';
import { Gate } from './gate.js';
import { requireAdmin } from './principal.js';
import { ProblemFilter, sendProblem } from './problem-filter.js';
import { requireCaller } from './service-guard.js';
import { validate } from './validation.js';

const eventsParameters = z.object({ gid: gidSchema });

/**
 * Routes of every process about its own state. They are routes of Fastify, and no controller, so that the global guards,
 * pipes, interceptors, filters and prefix of the application do not apply to them.
 */
@Injectable()
export class ProcessRoutes {
  constructor(
    private readonly config: InstanceConfig,
    private readonly health: Health,
    private readonly metrics: Metrics,
    private readonly logger: Logger,
    private readonly recorder: EventRecorder,
    private readonly gate: Gate,
    private readonly problems: ProblemFilter,
    private readonly secrets: Secrets,
    private readonly callers: Callers,
    private readonly admission: Admission,
    @Optional() private readonly databases?: ContextDatabases,
    @Optional() private readonly transport?: TransportConfig,
  ) {}

  install(fastify: FastifyInstance): void {
    const { health, metrics, gate, secrets } = this;
    const errorHandler = (error: Error, _request: FastifyRequest, reply: FastifyReply): void =>
      sendProblem(reply, this.problems.toProblem(error));
    const add = (method: HTTPMethods, url: string, handler: RouteHandlerMethod): void =>
      void fastify.route({ method, url, handler, errorHandler, config: { isOfProcess: true } });

    // Liveness: the process responds. This check does not use the database.
    add('GET', '/healthz', () => ({ status: 'alive' }));
    add('GET', '/readyz', (request, reply) => this.ready(request, reply));
    add('GET', '/metrics', async (_request, reply) =>
      reply.type(metrics.registry.contentType).send(await metrics.registry.metrics()),
    );
    add('GET', '/pulse', () => this.pulse());
    add('POST', '/gate', async (request) => {
      requireAdmin(request, secrets.adminTokenHash);
      return { isInForce: await gate.change(validate(gateChangeSchema, request.body)) };
    });
    add('POST', '/warm-up', async (request, reply) => {
      requireAdmin(request, secrets.adminTokenHash);
      await health.warmUp();
      return reply.status(204).send();
    });
    add('POST', '/self', (request, reply) => {
      this.requireAdminOrSelf(request);
      return actOnSelf(validate(selfActionSchema, request.body), reply.status(202).raw, this.logger);
    });
    // With a control plane, its streams have the events.
    if (this.transport?.peers.has('control-plane') !== true)
      add('GET', `${eventsPrefix}/:gid`, (request) => this.events(request));
  }

  /**
   * A process counts as ready even if it can only read. With `?for=writes`, it counts as ready only if each of its
   * database clusters also accepts writes.
   */
  private async ready({ query }: FastifyRequest, reply: FastifyReply): Promise<object> {
    const { ready: canRead, checks } = await this.health.readiness();
    const clusters = (query as { for?: string }).for === 'writes' ? (this.databases?.clusters ?? []) : [];
    if (clusters.some((database) => database.refusal() !== undefined)) checks['writes'] = 'failing';
    const ready = canRead && checks['writes'] === undefined;
    void reply.status(ready ? 200 : 503);
    return { status: ready ? 'ready' : 'not-ready', checks };
  }

  /** Counters for the console, which reads them twice a second. */
  private pulse(): Pulse {
    const { name, version, canaryPercent } = this.config;
    const refusals = (this.databases?.clusters ?? []).flatMap((database) => {
      const refusal = database.refusal();
      return refusal === undefined ? [] : [[database.cluster ?? sharedCluster, refusal] as const];
    });
    const pulse: Pulse = {
      ...this.metrics.traffic.pulse(name),
      version,
      canaryPercent,
      ...(refusals.length > 0 && { refusals: Object.fromEntries(refusals) }),
      ...(this.admission.isOverloaded && { overloaded: true }),
    };
    return requestFaults.isActive ? { ...pulse, disturbances: requestFaults.list(name) } : pulse;
  }

  private events(request: FastifyRequest): EventsReply {
    requireCaller(request, this.callers);
    const { gid } = validate(eventsParameters, request.params);
    return { events: this.recorder.eventsOf(gid).map((event) => JSON.stringify(event)) };
  }

  /** Inside its pod, which may lack the admin token, the service's own key is accepted too. */
  private requireAdminOrSelf(request: FastifyRequest): void {
    const { serviceKey, adminTokenHash } = this.secrets;
    const hasOwnKey = secretsEqual(bearerToken(request.headers.authorization) ?? '', serviceKey);
    if (!hasOwnKey || request.socket.remoteAddress !== '127.0.0.1') requireAdmin(request, adminTokenHash);
  }
}
