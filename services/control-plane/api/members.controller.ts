import {
  Body,
  Controller,
  Delete,
  Get,
  Header,
  HttpCode,
  Param,
  Post,
  Put,
  Query,
  UseGuards,
} from '@nestjs/common';
import type { z } from 'zod';
import { Problem } from '#contract/errors/problem.js';
import { AdminGuard } from '#service-kit/http/admin-guard.js';
import type { ListedMember } from '#contract/membership/listed-members.js';
import type { View } from '#contract/membership/view.js';
import { ServiceMembers } from '../domain/service-members.js';
import { Drains } from '../domain/drains.js';
import {
  drainQuerySchema,
  undrainQuerySchema,
  type drainedSchema,
  detectorSchema,
  membersQuerySchema,
} from '#contract/control/member-schemas.js';

interface Members extends Omit<View, 'members'> {
  readonly members: readonly ListedMember[];
}

/** Lists members and their health, and drains them. */
@Controller('control/members')
@UseGuards(AdminGuard)
export class MembersController {
  private readonly drains = new Drains({ drain: (name, draining) => this.members.drain(name, draining) });

  constructor(private readonly held: ServiceMembers | undefined) {}

  /** If the caller names a known view, waits for a different one. */
  @Get()
  // Otherwise a waiting connection stays open after its response, while the control plane ends.
  @Header('Connection', 'close')
  async list(
    @Query({ schema: membersQuerySchema }) { known, waitMs }: z.infer<typeof membersQuerySchema>,
  ): Promise<Members> {
    const { members } = this;
    if (known === versionOf(members)) await changeOf(members, waitMs);
    return { ...members.view(), members: members.report() };
  }

  @Put('detector')
  switchDetector(@Body({ schema: detectorSchema }) { detector }: z.infer<typeof detectorSchema>): Members {
    this.members.switchDetector(detector);
    return { ...this.members.view(), members: this.members.report() };
  }

  /** Responds when the members are being informed. Processes that follow the view need a moment longer. */
  @Post(':name/drain')
  @HttpCode(200)
  drain(
    @Param('name') name: string,
    @Query({ schema: drainQuerySchema }) { forMs }: z.infer<typeof drainQuerySchema>,
  ): z.infer<typeof drainedSchema> {
    const begun = this.drains.begin(name, forMs);
    if (typeof begun === 'string') throw new Problem(begun);
    return { version: this.members.view().version, ...begun };
  }

  @Delete(':name/drain')
  undrain(
    @Param('name') name: string,
    @Query({ schema: undrainQuerySchema }) { id }: z.infer<typeof undrainQuerySchema>,
  ): { version: number } {
    const refusal = this.drains.end(name, id);
    if (refusal !== undefined) throw new Problem(refusal);
    return { version: this.members.view().version };
  }

  private get members(): ServiceMembers {
    if (this.held === undefined) throw new Problem('no-members-here');
    return this.held;
  }
}

function versionOf(members: ServiceMembers): string {
  const { epoch, version } = members.view();
  return `${epoch}.${version}`;
}

function changeOf(members: ServiceMembers, waitMs: number): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(finish, waitMs);
    const forget = members.onChange(finish);
  });
}
