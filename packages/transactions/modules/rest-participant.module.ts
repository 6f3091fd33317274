import { Module } from '@nestjs/common';
import { BooksController } from '../audit/books.controller.js';
import { BranchesController } from '../participant/branches.controller.js';

/** Serves the branches and the books of a participant where the services call each other over REST. */
@Module({ controllers: [BranchesController, BooksController] })
export class RestParticipantModule {}
