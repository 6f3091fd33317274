import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { findFreePorts } from '#launcher/system/ports.js';
import { repositoryRoot } from '#launcher/repository.js';
import { newTempFolder } from '../../../support/run/temp-folder.js';

/** Starts one instance of the added service `cats`, without a shop. */
export async function startService(program: string) {
  const secrets = newTempFolder();
  for (const name of ['token-key', 'service-key', 'admin-token'])
    writeFileSync(join(secrets, name), name.repeat(4));
  writeFileSync(join(secrets, 'callers.json'), '{}');
  const [port] = await findFreePorts(1);
  const env = {
    TRISTATE_SERVICES: JSON.stringify({ cats: { routes: ['/api/cats'] } }),
    TRISTATE_NAME: 'cats-1',
    TRISTATE_STAGE: '10',
    TRISTATE_HTTP_ADDRESS: `127.0.0.1:${port}`,
    TRISTATE_SECRETS_DIR: secrets,
    TRISTATE_CODE_CACHE: secrets,
  };
  const child = spawn(process.execPath, [program], {
    cwd: repositoryRoot,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  const log: { msg: string }[] = [];
  const lines = createInterface(child.stdout).on('line', (line) => log.push(JSON.parse(line)));
  const logged = async (text: string) => {
    const find = () => log.find(({ msg }) => msg.includes(text));
    while (find() === undefined) {
      const hasEnded = await Promise.race([once(lines, 'line').then(() => false), closed]);
      if (hasEnded && find() === undefined) throw new Error(`The service ended: ${JSON.stringify(log)}`);
    }
    return find();
  };
  await logged('ready');
  return { port, url: `http://127.0.0.1:${port}`, child, closed, logged };
}
