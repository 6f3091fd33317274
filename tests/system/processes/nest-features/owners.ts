import { forwardRef, Inject, Injectable } from '@nestjs/common';
// oxlint-disable-next-line import/no-cycle -- the case of `forwardRef`
import { Cats } from './cats.js';

@Injectable()
export class Owners {
  /** TypeScript translates a class that refers to itself in another way. */
  readonly name = Owners.name;

  constructor(@Inject(forwardRef(() => Cats)) readonly cats: Cats) {}
}
