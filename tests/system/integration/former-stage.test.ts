// The Job that carries the data, beside the chart's own script, which runs only on Linux.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, jest } from '@jest/globals';
import pg from 'pg';
import { admitFormerStage, findPrimary, shutOutFormerStage } from '#services/evolve/primary.js';
import { itIf } from '../../support/run/it-if.js';
import { newTempFolder } from '../../support/run/temp-folder.js';
import { ScriptForTest } from './script-for-test.js';

jest.setTimeout(120_000);

const placeIn = (name) => ({ account: [name], inventory: [name], orders: [name] });

itIf(process.platform === 'linux')(
  'the former stage is shut out, until the Job is repeated or rolled back',
  async () => {
    const [server, passwordFolder] = [new ScriptForTest(), newTempFolder()];
    try {
      for (const role of ['postgres', 'former', 'later']) {
        server.setPassword(role, role);
        writeFileSync(join(passwordFolder, `${role}.password`), role);
      }
      server.listDatabases('former', 'later');
      await server.start();
      await server.says('has its roles');
      const primary = `127.0.0.1:${server.port}`;
      const plan = {
        from: placeIn('former'),
        servers: [primary],
        create: ['later'],
        urlParameters: '',
        passwordFolder,
      };
      const session = new pg.Client(`postgres://former:former@${primary}/former`);
      const ended = new Promise((resolve) => session.on('error', resolve));
      await session.connect();

      await shutOutFormerStage(plan, primary);
      expect(await ended).toMatchObject({ code: '57P01' });
      expect([await server.logIn('former', 'former'), await server.logIn('later', 'later')]).toEqual([
        '28000',
        'admitted',
      ]);

      await admitFormerStage(plan, await findPrimary(plan));
      expect(await server.logIn('former', 'former')).toBe('admitted');

      await shutOutFormerStage(plan, primary);
      server.listDatabases('former');
      await server.admits('former', 'former');
    } finally {
      await server.remove();
    }
  },
);
