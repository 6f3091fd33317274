import type { Command } from 'commander';
import { describePlaced } from '#client/describe-placed.js';
import { accountIdSchema, maxAmountMinor } from '#contract/account/schemas.js';
import { Failure } from '#client/failure.js';
import { explainOrder } from '../explain-order.js';
import { findShop, type FoundShop } from '../find-shop.js';
import { openCustomer } from '../open-customer.js';
import { addShopOptions, printJson, wholeNumber } from '../options.js';
import { addOutcomeOptions, protocolOption, type OutcomeOptions } from '../outcome-options.js';

interface TransferOptions extends OutcomeOptions {
  readonly to?: string;
  readonly amountMinor: number;
}

export function addTransfer(program: Command): void {
  const command = program
    .command('transfer')
    .description(
      'move money to another account; exit code 1 if the call failed or got no response, or if --fault or --explain finds a violated invariant, and 0 for PENDING',
    )
    .addOption(protocolOption())
    .option('--user <owner>', 'seeded user who sends (default: alice; with --url a new customer)')
    .option(
      '--to <receiver>',
      'id of an account, or a seeded user (default: the other one, or a new customer)',
    )
    .option('--amount-minor <number>', 'amount in cents', wholeNumber(1, maxAmountMinor), 1_000);
  addShopOptions(addOutcomeOptions(command, 'transfer')).action(transfer);
}

async function transfer(options: TransferOptions): Promise<void> {
  const { fault: faults = [], explain = false, amountMinor, protocol } = options;
  const shop = await findShop(options);
  const timeoutMs = Math.round(options.timeout * 1000);
  const customer = await openCustomer(shop, options.user, timeoutMs);
  const otherUser = customer.customer.owner === 'bob' ? 'alice' : 'bob';
  const to = options.to ?? (shop.launched === undefined ? undefined : otherUser);
  const request = { toAccountId: await accountIdOf(shop, to, timeoutMs), amountMinor, protocol };
  if (explain || faults.length > 0)
    return explainOrder({ control: shop.control, customer }, request, { ...options, faults, explain });
  const sent = await customer.transfer(request, { wait: options.wait });
  if (options.json) printJson({ transfer: sent });
  else process.stdout.write(`${describePlaced(sent)}\n`);
  process.exitCode = sent.outcome === 'UNKNOWN' || sent.outcome === 'FAILED' ? 1 : 0;
}

async function accountIdOf(shop: FoundShop, to: string | undefined, timeoutMs: number): Promise<string> {
  const id = accountIdSchema.safeParse(to);
  if (id.success) return id.data;
  if (to !== undefined && shop.launched === undefined)
    throw new Failure(`--to needs the id of an account, a UUID: the users of ${shop.url} are unknown here.`);
  return (await openCustomer(shop, to, timeoutMs)).accountId();
}
