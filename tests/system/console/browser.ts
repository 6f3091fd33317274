import { chromium, type Browser } from 'playwright-core';
import { findBrowser } from '#bootstrap/install/system-parts.mjs';

/** Starts the system's Chromium. `npm run test:system` installs it where it can. */
export function startBrowser(): Promise<Browser> {
  const executablePath = findBrowser();
  if (executablePath === undefined)
    throw new Error(
      'Chromium is missing. Install it with `apt-get install chromium fonts-wqy-microhei`, or `brew install google-chrome`.',
    );
  // The sandbox does not work for root, nor in most containers. The page is our own.
  return chromium.launch({ executablePath, chromiumSandbox: false });
}
