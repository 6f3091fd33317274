import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import type { Moment } from '#contract/console/exported.js';
import { consoleCapabilities, type LiveEvent } from '#contract/console/live.js';
import { repositoryRoot } from '#launcher/repository.js';
import { adminTokenForTest } from '#console/console-for-test.js';
import { WatchedPage } from './watched-page.js';

/** Snapshots that were captured from the console's event stream of real shops, keyed by a description of the shop. */
export const capturedShops = JSON.parse(
  readFileSync(join(repositoryRoot, 'tests/system/console/captured-shops.json'), 'utf8'),
) as Record<string, readonly Moment[]>;

/** Opens the console's page as an operator, and feeds it the captured snapshots instead of the live event stream. */
export async function openCaptured(
  browser: Browser,
  url: string,
  moments: readonly Moment[],
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const opened = await fetch(new URL('/api/session', url), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ adminToken: adminTokenForTest }),
  });
  const events: LiveEvent[] = [
    { kind: 'shop', shop: { stage: 10, url, where: 'local', can: consoleCapabilities } },
    ...moments.flatMap(({ frame, faults }) => [
      { kind: 'faults', faults } as const,
      { kind: 'frame', frame } as const,
    ]),
  ];
  const watched = await WatchedPage.open(browser, 'about:blank', options);
  // The page counts frames (snapshots of the shop) only after its Topology screen has loaded. So send the first frame,
  // and hold back the others until that screen has drawn a node.
  await watched.page.addInitScript(`
    localStorage.setItem('tristate-session', ${JSON.stringify(await opened.text())});
    const events = ${JSON.stringify(events)};
    const pull = async (stream) => {
      while (events.length < ${events.length - 2} && !document.querySelector('[data-node]'))
        await new Promise(requestAnimationFrame);
      if (events.length === 0) document.body.dataset.played = '';
      else stream.enqueue(new TextEncoder().encode('data: ' + JSON.stringify(events.shift()) + '\\n\\n'));
    };
    const realFetch = fetch;
    fetch = async (path, options) =>
      path === '/api/live' ? new Response(new ReadableStream({ pull })) : realFetch(path, options);`);
  await watched.page.goto(url);
  await watched.page.locator('body[data-played]').waitFor();
  return watched;
}
