import { forwardRef, Inject, Injectable } from '@nestjs/common';
// oxlint-disable-next-line import/no-cycle -- the case of `forwardRef`
import { Owners } from './owners.js';

@Injectable()
export class Cats {
  readonly name = 'Tom';

  constructor(@Inject(forwardRef(() => Owners)) readonly owners: Owners) {}
}
