import { Body, Controller, Param, Put, UseGuards } from '@nestjs/common';
import { DeclareRoute } from '#service-kit/http/route-declaration.js';
import { ServiceGuard } from '#service-kit/http/service-guard.js';
import { Database } from '#database/postgres/database.js';
import { branchPrefix } from '#contract/internal-paths.js';
import { Trace } from '#service-kit/trace/trace.js';
import {
  branchChangeSchema,
  branchIndexSchema,
  gidSchema,
  type BranchChange,
  type BranchReply,
} from './branch-resource.js';
import { Participant } from './participant.js';
import { executeBranch } from './single-branches.js';

/** Serves this service's branches, in stages with REST. */
@Controller(branchPrefix)
@UseGuards(ServiceGuard)
export class BranchesController {
  constructor(
    private readonly database: Database,
    private readonly participant: Participant,
    private readonly trace: Trace,
  ) {}

  @Put(':gid/:branch')
  @DeclareRoute({ servesCustomers: true, countsAsOrder: true })
  async change(
    @Param('gid', { schema: gidSchema }) gid: string,
    @Param('branch', { schema: branchIndexSchema }) branch: number,
    @Body({ schema: branchChangeSchema }) change: BranchChange,
  ): Promise<BranchReply> {
    const { database, participant, trace } = this;
    const cancels = change.state === 'cancelled';
    return executeBranch(
      { database, participant, trace },
      {
        ...change,
        action: change.action.$case,
        payload: change.action[change.action.$case],
        key: { gid, branch },
        phase: cancels ? 'cancel' : 'apply',
        code: cancels ? change.code : '',
      },
    );
  }
}
