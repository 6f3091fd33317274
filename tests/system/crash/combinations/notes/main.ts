/**
 * A user-added service for the combination test. It takes no part in distributed transactions, and keeps one table in
 * the database that its Helm values name.
 */
import { Body, Controller, Inject, Module, Post } from '@nestjs/common';
import { z } from 'zod';
import { Database } from '#database/postgres/database.js';
import { NestFactory } from '@nestjs/core';
import {
  AdmissionModule,
  AuthModule,
  DatabaseModule,
  FaultsModule,
  HeartbeatsModule,
  serve,
  ServiceAdapter,
  ServiceModule,
  startOptions,
  TransportModule,
} from 'tristate-shop/service';

const insert = { name: 'note-insert', text: 'INSERT INTO notes.notes VALUES ($1) ON CONFLICT DO NOTHING' };

@Controller('api/notes')
class NotesController {
  constructor(@Inject(Database) private readonly database: Database) {}

  /** Idempotent: a retry finds its row and writes nothing, but its response must still wait for a synchronous replica. */
  @Post()
  async add(@Body({ schema: z.object({ id: z.uuid() }) }) { id }: { id: string }): Promise<void> {
    await this.database.run(insert, [id]);
  }
}

@Module({
  imports: [
    ServiceModule.forRoot({ name: 'notes' }),
    DatabaseModule.forRoot({
      migrations: [{ schema: 'notes', directory: 'tests/system/crash/combinations/notes/migrations' }],
    }),
    AuthModule.forRoot(),
    AdmissionModule.forRoot(),
    TransportModule.forRoot(),
    HeartbeatsModule.forRoot(),
    FaultsModule.forRoot(),
  ],
  controllers: [NotesController],
})
class NotesModule {}

await serve(await NestFactory.create(NotesModule, new ServiceAdapter(), startOptions()));
