import { Module, type OnModuleInit } from '@nestjs/common';
import { runProcess } from '#service-kit/process/run-process.js';
import { initiation } from '#transactions/initiation.js';
import { Participant } from '#transactions/participant/participant.js';
import { bookSeat } from './book-seat.js';
import { TicketsController } from './tickets.controller.js';

@Module({ controllers: [TicketsController] })
class TicketsModule implements OnModuleInit {
  constructor(private readonly participant: Participant) {}

  onModuleInit(): void {
    this.participant.register(bookSeat);
  }
}

await runProcess({
  name: 'tickets',
  ...initiation('tickets', 'examples/tickets/migrations'),
  modules: () => [TicketsModule],
});
