import { makeOwnFolder } from './own-folder.js';
import { takeOwnPorts } from './own-ports.js';

let isStarted = false;

/** Two runs on one machine share no port, folder or database. Jest calls this for each project. */
export default async function start(): Promise<void> {
  if (isStarted) return;
  isStarted = true;
  // Shops hash each password in 3 ms instead of 270.
  process.env['TRISTATE_PASSWORD_COST'] = 'low';
  makeOwnFolder();
  await takeOwnPorts();
}
