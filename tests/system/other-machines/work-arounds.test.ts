import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { root } from '../chart/tools.js';

const evaluate = (code: string, env = {}) =>
  spawnSync(process.execPath, ['--input-type=module', '--eval', code], { cwd: root, env, encoding: 'utf8' });

it("a script passes npm's settings on to its children, except for allow-scripts", () => {
  const script = `
    import './bootstrap/shared/node-version.mjs';
    import { runCommand } from './bootstrap/shared/run-command.mjs';
    console.log(await runCommand('env', []));`;
  const { stdout } = evaluate(script, { npm_config_allow_scripts: 'esbuild', npm_config_fund: 'false' });
  expect(stdout.match(/^npm_\w+/gm)).toEqual(['npm_config_fund']);
});

it.each([
  'bootstrap/shared/node-version.mjs',
  'bootstrap/build/code-cache.mjs',
  'tests/support/jest/environment.mjs',
])('a process that has loaded %s survives if an imitated macOS refuses the type of service', (module) => {
  const script = `
    import { createServer } from 'node:http';
    import { Socket } from 'node:net';
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    Socket.prototype.setTypeOfService = () => { throw new Error('setTypeOfService EINVAL'); };
    await import('./${module}');
    // Only some versions of fetch make this call.
    new Socket().setTypeOfService(0);
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1', async () => {
      const { ok } = await fetch('http://127.0.0.1:' + server.address().port);
      process.exit(ok ? 0 : 1);
    });`;
  expect(evaluate(script)).toMatchObject({ status: 0, stderr: '' });
});
