import { describe, expect, it } from '@jest/globals';
import { describeEffects } from './effect-words.js';
import { effectsOf } from './effects.js';
import type { ProtocolEvent } from './protocol-event.js';
import { Story } from './story-for-test.js';
import { unrest } from './unrest.js';

const coordinator = 'coordinator-1';

class Order extends Story {
  constructor() {
    super();
    this.message('order-1', coordinator, 'execute');
  }

  ask(to: string, branch: number, message: string): this {
    return this.addEvent(coordinator, { kind: 'sent', message, branch, to });
  }

  step(to: string, branch: number, phase: string, state: string): this {
    const message = `${phase}: ${state.startsWith('refused') ? state : 'done'}`;
    return this.ask(to, branch, phase)
      .did(to, branch, state)
      .addEvent(to, { kind: 'sent', message, branch, to: coordinator })
      .addEvent(coordinator, { kind: 'received', message, branch, from: to, sentAtUs: 0 });
  }

  end(outcome: string): this {
    return this.addEvent(coordinator, { kind: 'ended', outcome });
  }
}

const statesOf = (events: readonly ProtocolEvent[], more = {}) =>
  effectsOf({ events, ...more }, true)
    .branches.map(({ state }) => state)
    .join();
const stockTaken = () => new Order().step('inventory-1', 0, 'apply', 'applied');
const unpaid = () => stockTaken().step('account-1', 1, 'apply', 'refused insufficient-funds');
const givenUp = () => stockTaken().ask('account-2', 1, 'apply').end('aborted participant-unavailable');
const prepared = () =>
  new Order().step('inventory-1', 0, 'can-commit', 'prepared').step('account-1', 1, 'can-commit', 'prepared');
const compensated = () =>
  stockTaken()
    .step('account-canary-1', 1, 'apply', 'applied')
    .step('shipping-1', 2, 'apply', 'refused no-address')
    .step('account-1', 1, 'cancel', 'cancelled')
    .step('inventory-2', 0, 'cancel', 'cancelled')
    .step('order-1', 3, 'cancel', 'cancelled')
    .end('aborted no-address');
const diverged = () =>
  prepared()
    .addEvent('inventory-1', { kind: 'decided-alone', branch: 0, decision: 'committed' })
    .addEvent('account-1', { kind: 'decided-alone', branch: 1, decision: 'aborted' });
const local = () =>
  new Story()
    .addEvent('monolith-1', { kind: 'began', protocol: 'local' })
    .addEvent('monolith-1', { kind: 'did', branch: 0, state: 'applied', service: 'inventory' });

describe('the effects of an order', () => {
  it.each([
    [
      'none keeps the stock of an unpaid order',
      unpaid().end('aborted insufficient-funds'),
      'moved,untouched',
    ],
    ['none gives up', givenUp(), 'moved,unknown'],
    ['the paused account continues', givenUp().did('account-2', 1, 'applied'), 'moved,moved'],
    ['none never asks', new Order().ask('inventory-1', 0, 'apply').end('aborted x'), 'unknown,untouched'],
    ['an open order may still ask', new Order().ask('inventory-1', 0, 'apply'), 'unknown,unknown'],
    ['a compensation has no response', unpaid().ask('inventory-1', 0, 'cancel'), 'unknown,untouched'],
    ['a saga compensates', compensated(), 'returned,returned,untouched'],
    ['branches wait for the decision', prepared(), 'held,held'],
    ['a decision has no response', prepared().ask('account-1', 1, 'do-commit'), 'held,unknown'],
    ['3PC diverges', diverged(), 'moved,cancelled'],
    ['a repair completes it', diverged().step('account-1', 1, 'redo', 'redone'), 'moved,moved'],
    ['a repair undoes it', diverged().step('inventory-1', 0, 'undo', 'cancelled'), 'returned,cancelled'],
    ['a local transaction is open', local(), 'unknown,unknown'],
    ['a local transaction rolls back', local().log('monolith-1', 'abort'), 'cancelled,untouched'],
    ['a local transaction commits', local().log('monolith-1', 'commit'), 'moved,moved'],
    ['nothing is recorded', new Story(), 'unknown,unknown'],
  ])('%s', (_, { events }, states) => expect(statesOf(events)).toBe(states));

  it('stay the same if any one process loses its events', () => {
    const { events } = compensated();
    for (const lost of new Set(events.map(({ process }) => process)))
      expect(statesOf(events.filter(({ process }) => process !== lost))).toBe('returned,returned,untouched');
  });

  it('take no absent event for an untouched branch if the coordinator has lost its events', () => {
    expect(statesOf(givenUp().events.filter(({ process }) => process !== coordinator))).toBe('moved,unknown');
  });

  it('are unknown where a silent service may have carried out a decision', () => {
    expect(statesOf(prepared().events, { missing: ['account-2'] })).toBe('held,unknown');
    expect(statesOf(prepared().events, { isCopy: true })).toBe('unknown,unknown');
  });

  it('settle only with all of the work or none', () => {
    const stories = [compensated(), givenUp(), unpaid().end('aborted x'), prepared()];
    expect(stories.map((story) => effectsOf(story).isSettled)).toEqual([true, false, false, false]);
  });

  it('are awaited while the process that got the last request is silent', () => {
    expect(unrest(givenUp().events, 0, 0, ['account-2', 'inventory-1'])).toEqual({
      code: 'wait-for-processes',
      processes: ['account-2'],
    });
  });

  it('name stock, money and added services', () => {
    const effects = effectsOf(compensated());
    expect(describeEffects(effects)).toEqual(['Stock: returned', 'Money: returned', 'shipping: untouched']);
    expect(describeEffects(effects, 'zh')[0]).toBe('库存：已退回');
  });
});

it('names the actions of a transfer, and invents no stock for it', () => {
  const { events } = new Story()
    .message('account-1', coordinator, 'execute')
    .addEvent('account-1', { kind: 'did', branch: 0, state: 'applied', action: 'withdraw' });
  expect(describeEffects(effectsOf({ events }))).toEqual(['account (withdraw): done']);
});
