import { Controller, Get, Inject, UseGuards } from '@nestjs/common';
import { UserGuard } from '#service-kit/http/user-guard.js';
import { Cats } from './cats.js';

/** This file must have no constructor. */
@Controller('property')
export class ByPropertyController {
  @Inject() private readonly cats: Cats;

  @Get()
  show() {
    return { name: this.cats.name };
  }

  @Get('own')
  @UseGuards(UserGuard)
  own() {
    return this.show();
  }
}
