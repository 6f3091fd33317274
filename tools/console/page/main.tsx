import { render } from 'preact';
import { listenToKeys } from './present/keys.js';
import { joinTalk } from './present/projector.js';
import { App } from './shell/app.js';
import { followShop } from './shell/live.js';
import { readAddress } from './shell/operator-access.js';

await readAddress();
// An address that is pasted into this tab does not load the page again.
addEventListener('hashchange', () => void readAddress());
void followShop();
listenToKeys();
joinTalk();
render(<App />, document.body);
