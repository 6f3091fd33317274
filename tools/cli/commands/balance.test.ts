import { describe, expect, it } from '@jest/globals';
import { InvalidArgumentError } from 'commander';
import { newProgram } from '../all-commands.js';
import { addWeight, describeBalancing } from './balance.js';

describe('balance', () => {
  it('parses one weight for each option', () => {
    expect(addWeight('order-2=300', addWeight('order-1=50', undefined))).toEqual({
      'order-1': 50,
      'order-2': 300,
    });
  });

  it.each(['order-1=0', 'order-1=-5', 'order-1=1001', 'order-1=1.5', 'order-1', '=5', 'Order 1=5'])(
    'rejects the weight %s',
    (text) => {
      expect(() => addWeight(text, undefined)).toThrow(InvalidArgumentError);
    },
  );

  it.each([
    ['set', 'fastest'],
    ['set', 'ewma'],
    ['set', '--grpc', 'fastest'],
    ['set', '--adaptive', 'perhaps'],
  ])('rejects an unknown strategy before it sends a request: %j', async (...words) => {
    const program = newProgram().configureOutput({ writeErr: () => undefined });
    const named = program.commands.find((command) => command.name() === 'balance');
    for (const command of named?.commands ?? []) command.configureOutput({ writeErr: () => undefined });
    await expect(program.parseAsync(['balance', ...words], { from: 'user' })).rejects.toMatchObject({
      exitCode: 1,
    });
  });

  it('reports that the strategy ignores the weights', () => {
    const weights = { 'order-2': 30, 'order-1': 100 };
    const blind = { frontDoor: 'round-robin', grpc: 'round-robin', adaptive: false, weights } as const;
    expect(describeBalancing(blind)).toEqual([
      'nginx             round-robin',
      'between services  round-robin',
      'weights           as they were set; round-robin ignores them',
      '  order-1         100',
      '  order-2         30',
    ]);
    expect(describeBalancing({ ...blind, frontDoor: 'weighted', adaptive: true })[2]).toBe(
      'weights           follow the load',
    );
  });
});
