import { render } from 'preact';
import { listenToKeys } from './present/keys.js';
import { joinTalk } from './present/projector.js';
import { answerCallsWith } from './shell/api.js';
import { App } from './shell/app.js';
import { isExported } from './shell/exported.js';
import { followShop, sales } from './shell/live.js';
import { readAddress } from './shell/operator-access.js';
import { showOwnCommand } from './shell/own-command.js';

if (isExported) {
  const { answer, playFrames, shopRecording } = await import('./exported/recorded-console.js');
  answerCallsWith(answer);
  playFrames();
  sales.value = shopRecording.sales.at(-1);
} else {
  await readAddress();
  // An address that is pasted into this tab does not load the page again.
  addEventListener('hashchange', () => void readAddress());
  void followShop();
}
showOwnCommand();
listenToKeys();
joinTalk();
render(<App />, document.body);
