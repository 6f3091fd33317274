import { expect, it } from '@jest/globals';
import { tristate, useShop } from '../shop.js';

const shop = useShop(10);

it('sells the last piece under 2PC, and not under a saga or TCC', async () => {
  const command = ['lab', 'commit', '--scenario', 'isolation', '--state', shop().stateFolder];
  const { exitCode, stdout, stderr } = await tristate(command);
  expect(stdout + stderr).toMatch(/^saga +REJECTED insufficient-funds +REJECTED out-of-stock .* 1 +hold$/m);
  expect(stdout).toMatch(/^tcc +REJECTED insufficient-funds +REJECTED out-of-stock .* 1 +hold$/m);
  expect(stdout).toMatch(/^2pc +REJECTED insufficient-funds +CONFIRMED .* 0 +hold$/m);
  expect(exitCode).toBe(0);
});
