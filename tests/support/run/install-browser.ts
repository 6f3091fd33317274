import { newProgress } from '#bootstrap/shared/progress.mjs';
import { browserParts, ensureSystemParts } from '#bootstrap/install/system-parts.mjs';
import start from './start.js';

/** Without a browser only the console's tests fail, so the run goes on. */
export default async function installBrowser(): Promise<void> {
  const progress = newProgress();
  await ensureSystemParts(progress, browserParts).catch((error: Error) => progress.line(error.message));
  await start();
}
