import { useSignalEffect } from '@preact/signals';
import { parameter, path } from './address.js';
import { FaultBar } from './fault-bar.js';
import { Header } from './header.js';
import { language, translations } from './language.js';
import { evolveRun, isConnected, shop, stageSwitch } from './live.js';
import { AvailabilityNotice } from '../parts/availability-notice.js';
import { KeyHelp } from '../present/key-help.js';
import { blacken, isBlack } from '../present/projector.js';
import { screenName, screens } from './screens.js';
import { StageSwitchNotice } from './stage-switch.js';
import { isDark } from './theme.js';
import { SourceNote } from './exported-parts.js';
import { isExported } from './exported.js';

const texts = translations(
  {
    disconnected:
      'The console does not respond. The page shows the last state. If the shop was stopped, start it again:',
    noShop: 'No shop responds. Start one in a terminal:',
  },
  {
    disconnected: '控制台没有响应。页面显示的是最后的状态。如果商店已停止，请重新启动：',
    noShop: '没有商店响应。请在终端中启动：',
  },
);

/** The other screens break the shop on purpose, and tell their own story. */
const explainedScreens: readonly string[] = ['', 'topology', 'talk'];

export function App() {
  useSignalEffect(() => {
    const { dataset } = document.documentElement;
    document.documentElement.lang = language.value;
    dataset['theme'] = isDark.value ? 'dark' : 'light';
    if (parameter('present') === undefined) delete dataset['present'];
    else dataset['present'] = '';
  });
  const name = screenName(path.value);
  const Screen = screens[name];
  return (
    <>
      <Header />
      {/* Topology and Load show the faults within their pictures. */}
      {name !== 'topology' && name !== 'load' && <FaultBar />}
      {isExported ? <SourceNote /> : <Notices />}
      {explainedScreens.includes(name) && <AvailabilityNotice />}
      <KeyHelp />
      {isBlack.value && parameter('present') !== undefined && (
        <div class="black" onClick={() => blacken(false)} />
      )}
      <main>
        <Screen />
      </main>
    </>
  );
}

/** The state of the connection, of a change of the stage, and of the shop. */
function Notices() {
  const t = texts();
  const change = stageSwitch.value;
  const isChanging = change !== undefined && change.state !== 'ready';
  const isEvolving = evolveRun.value?.state === 'running';
  if (shop.value === undefined) return null;
  return (
    <>
      {!isConnected.value && (
        <p class="notice" role="status">
          {t.disconnected} <code>npx tristate up</code>
        </p>
      )}
      {isChanging && <StageSwitchNotice change={change} />}
      {!isChanging && !isEvolving && isConnected.value && shop.value.stage === undefined && (
        <p class="notice" role="status">
          {t.noShop} <code>npx tristate up</code>
        </p>
      )}
    </>
  );
}
