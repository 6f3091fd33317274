import { Body, Controller, Get, Param, Post, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply } from 'fastify';
import type { z } from 'zod';
import {
  newTransferSchema,
  transferIdSchema,
  type transferSchema,
} from '#contract/account/transfer-schemas.js';
import { Problem } from '#contract/errors/problem.js';
import type { Principal } from '#service-kit/auth/tokens.js';
import { DeclareRoute, Priority } from 'tristate-shop/service';
import { TransactionsConfig } from '#service-kit/config/transactions-config.js';
import { CurrentUser } from '#service-kit/http/principal.js';
import { UserGuard } from '#service-kit/http/user-guard.js';
import { validationProblem } from '#service-kit/http/validation.js';
import { Admission } from '#service-kit/overload/admission.js';
import {
  chooseProtocol,
  IdempotencyKey,
  protocolNotAllowed,
  threeStates,
} from '#transactions/client/three-states.js';
import { PostgresTransfers } from '../adapters/transfers.js';
import { SendTransfer } from '../domain/send-transfer.js';
import type { Transfer } from '../domain/transfers.js';

type TransferView = z.infer<typeof transferSchema>;

@Controller('api/transfers')
@UseGuards(UserGuard)
export class TransfersController {
  constructor(
    private readonly sendTransfer: SendTransfer,
    private readonly transfers: PostgresTransfers,
    private readonly config: TransactionsConfig,
    private readonly admission: Admission,
  ) {}

  @Post()
  @Priority('order')
  @DeclareRoute({ contexts: ['account'] })
  async send(
    @Body({ schema: newTransferSchema }) body: z.infer<typeof newTransferSchema>,
    @IdempotencyKey() idempotencyKey: string,
    @CurrentUser() user: Principal,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { deadlineMs, defaultProtocol, allowsUnsafeProtocols } = this.config;
    const { protocol, isRetryOnly } = chooseProtocol(body.protocol, defaultProtocol, allowsUnsafeProtocols);
    const request = {
      fromAccountId: user.accountId,
      toAccountId: body.toAccountId.toLowerCase(),
      amountMinor: body.amountMinor,
      idempotencyKey,
      askedProtocol: protocol,
      isRetryOnly,
      isDefaultProtocol: body.protocol === undefined,
    };
    const sent = await this.admission.order(
      reply.request.ticket,
      () => this.sendTransfer.send(request, Date.now() + deadlineMs),
      request.askedProtocol,
    );
    if (sent.result === 'own-account')
      throw validationProblem([{ path: ['toAccountId'], message: 'must not be your own account' }]);
    if (sent.result === 'not-allowed') throw protocolNotAllowed(protocol);
    if (sent.result === 'key-reused') throw new Problem('idempotency-key-reused');
    if (sent.result === 'overloaded')
      throw new Problem('too-many-orders', undefined, { retryAfterMs: 1_000 });
    void reply.header('Location', `/api/transfers/${sent.transfer.id}`);
    void reply.send(threeStates('transfer', toView(sent.transfer), reply));
  }

  @Get(':id')
  async show(
    @Param('id', { schema: transferIdSchema }) id: string,
    @CurrentUser() user: Principal,
  ): Promise<TransferView> {
    const transfer = await this.transfers.byId(id);
    if (transfer === undefined) throw new Problem('not-found', 'The transfer does not exist');
    if (transfer.fromAccountId !== user.accountId)
      throw new Problem('forbidden', 'This transfer belongs to another customer');
    return toView(transfer);
  }
}

function toView({ idempotencyKey: _key, askedProtocol: _asked, ...view }: Transfer): TransferView {
  return view;
}
