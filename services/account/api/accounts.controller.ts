import { Body, Controller, Get, HttpCode, Param, Post, Req, Res, UseGuards } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { Tokens, type Principal } from '#service-kit/auth/tokens.js';
import { DeclareRoute, InstanceConfig } from 'tristate-shop/service';
import { Secrets } from '#service-kit/config/read-secrets.js';
import { Pace } from '#service-kit/overload/pace.js';
import { Problem } from '#contract/errors/problem.js';
import { callerLeft } from '#service-kit/http/caller-left.js';
import { CurrentUser } from '#service-kit/http/principal.js';
import { UserGuard } from '#service-kit/http/user-guard.js';
import { AccountConfig } from '../config.js';
import { DeviceProofs } from '../domain/device-proofs.js';
import { GuessLimits, type Guess } from '../domain/guess-limits.js';
import { logIn } from '../domain/log-in.js';
import { openAccount } from '../domain/open-account.js';
import { PostgresAccounts } from '../adapters/accounts.js';
import {
  accountIdSchema,
  credentialsSchema,
  newAccountSchema,
  type accountSchema,
} from '#contract/account/schemas.js';

type AccountView = z.infer<typeof accountSchema>;

const firstStageWithNginx = 4;

const deviceCookie = 'tristate-device';
const deviceInCookies = new RegExp(`(?:^|; *)${deviceCookie}=([^;]+)`);
const deviceLifetimeSeconds = 365 * 24 * 60 * 60;

/**
 * Each request costs a query, even if its password is never hashed. With the deadline of a hash, the wait stays below the
 * timeout of nginx.
 */
const pace = new Pace({ perSecond: 100, burst: 100, maxWaitMs: 2_000 });

@Controller('api')
export class AccountsController {
  private readonly limit = new GuessLimits();
  private readonly devices: DeviceProofs;

  constructor(
    private readonly accounts: PostgresAccounts,
    private readonly tokens: Tokens,
    private readonly config: AccountConfig,
    private readonly instance: InstanceConfig,
    { tokenKey }: Secrets,
  ) {
    if (tokenKey === undefined) throw new Error('The account service needs the secret token-key');
    this.devices = new DeviceProofs(tokenKey);
  }

  @Post('accounts')
  @DeclareRoute({ pace, contexts: ['account'] })
  async open(
    @Body({ schema: newAccountSchema }) body: z.infer<typeof newAccountSchema>,
    @Req() http: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<AccountView> {
    const opened = await openAccount(this.accounts, body, this.config.passwordCost, callerLeft(reply));
    if (opened.result === 'owner-taken')
      throw new Problem('owner-taken', `An account with the owner ${body.owner} exists`);
    this.accounts.rememberAddress(opened.account.id, this.addressOf(http, body.owner).addressHash);
    this.markDevice(reply, body.owner);
    void reply.header('Location', `/api/accounts/${opened.account.id}`);
    return opened.account;
  }

  /** A token is signed and not stored, so a log-in needs no primary. */
  @Post('tokens')
  @DeclareRoute({ pace, contexts: ['account'], onlyReads: true })
  @HttpCode(201)
  async logIn(
    @Body({ schema: credentialsSchema }) body: z.infer<typeof credentialsSchema>,
    @Req() http: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<{ token: string }> {
    const { accounts, limit, config } = this;
    const request = { ...body, ...this.addressOf(http, body.owner), proof: this.proofOf(http, body.owner) };
    const answer = await logIn({ accounts, limit }, request, config.passwordCost, callerLeft(reply));
    if (answer.result === 'wrong-credentials') throw new Problem('wrong-credentials');
    if (answer.result === 'too-many-log-ins')
      throw new Problem('too-many-log-ins', undefined, { retryAfterMs: answer.retryAfterMs });
    this.markDevice(reply, body.owner);
    return { token: this.tokens.issue(answer.principal) };
  }

  @Get('accounts/:id')
  @UseGuards(UserGuard)
  async show(
    @Param('id', { schema: accountIdSchema }) id: string,
    @CurrentUser() user: Principal,
  ): Promise<AccountView> {
    const account = await this.accounts.byId(id);
    if (account === undefined) throw new Problem('unknown-account');
    if (account.id !== user.accountId)
      throw new Problem('forbidden', 'This account belongs to another customer');
    return { id: account.id, owner: account.owner, balanceMinor: account.balanceMinor };
  }

  private markDevice(reply: FastifyReply, owner: string): void {
    const attributes = `Path=/api/tokens; Max-Age=${deviceLifetimeSeconds}; HttpOnly; SameSite=Strict`;
    void reply.header('Set-Cookie', `${deviceCookie}=${this.devices.issue(owner)}; ${attributes}`);
  }

  /** Names the client's device cookie or former token, if it was issued for `owner`. All tokens share one name. */
  private proofOf({ headers }: FastifyRequest, owner: string): string | undefined {
    const cookie = deviceInCookies.exec(headers.cookie ?? '')?.[1];
    if (cookie !== undefined && this.devices.isValid(owner, cookie)) return cookie;
    const token = /^Bearer (.+)$/i.exec(headers.authorization ?? '')?.[1];
    return token !== undefined && this.tokens.wasIssuedTo(owner, token) ? 'token' : undefined;
  }

  /** nginx appends the client to X-Forwarded-For. Without nginx, the client could invent all of that header. */
  private addressOf(
    { headers, socket }: FastifyRequest,
    owner: string,
  ): Pick<Guess, 'address' | 'addressHash'> {
    const ip = socket.remoteAddress ?? '';
    const hasNginx = this.instance.stage >= firstStageWithNginx;
    const forwarded = headers['x-forwarded-for']?.toString();
    const chain = (hasNginx ? (forwarded ?? ip) : [forwarded ?? [], ip].flat().join()).split(',');
    const addresses = chain.map((address) => address.trim());
    return {
      address: addresses.at(-1) ?? ip,
      addressHash: this.devices.hashAddress(owner, addresses.join()),
    };
  }
}
