import { Controller, Get, Param, UseGuards } from '@nestjs/common';
import { ServiceGuard } from '../http/service-guard.js';
import { gidSchema } from '#contract/control/fault-schemas.js';
import { eventsPrefix } from '#contract/internal-paths.js';
import { EventRecorder } from '../trace/event-recorder.js';
import type { EventsReply } from './events-resource.js';

/** Serves the recorded events to the control plane. */
@Controller(eventsPrefix)
@UseGuards(ServiceGuard)
export class EventsController {
  constructor(private readonly recorder: EventRecorder) {}

  @Get(':gid')
  show(@Param('gid', { schema: gidSchema }) gid: string): EventsReply {
    return { events: this.recorder.eventsOf(gid).map((event) => JSON.stringify(event)) };
  }
}
