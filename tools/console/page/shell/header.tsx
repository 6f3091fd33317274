import { path, setParameters } from './address.js';
import { language, translations } from './language.js';
import { Link } from './link.js';
import { shop } from './live.js';
import { OperatorAccess } from './operator-access.js';
import { screenName } from './screens.js';
import { isDark, toggleTheme } from './theme.js';
import { isExported } from './exported.js';

const texts = translations(
  {
    screens: {
      '': 'Shop',
      topology: 'Topology',
      orders: 'Messages',
      stages: 'Stages',
      experiments: 'Experiments',
      labs: 'Labs',
      load: 'Load',
    },
    navigation: 'Screens',
    stage: (number: number) => `stage ${number}`,
    dark: 'Dark colours',
    light: 'Light colours',
    present: 'Present',
  },
  {
    screens: {
      '': '商店',
      topology: '拓扑',
      orders: '消息',
      stages: '阶段',
      experiments: '实验',
      labs: '专题',
      load: '压测',
    },
    navigation: '页面',
    stage: (number: number) => `阶段 ${number}`,
    dark: '深色',
    light: '浅色',
    present: '演示',
  },
);

const names = ['', 'topology', 'orders', 'stages', 'experiments', 'labs', 'load'] as const;

export function Header() {
  const t = texts();
  const screen = screenName(path.value);
  const current = screen === 'grow' ? 'stages' : screen;
  const stage = shop.value?.stage;
  return (
    <header class="top">
      <Link to="/" class="brand">
        Tristate
      </Link>
      <nav aria-label={t.navigation}>
        {names.map((name) => (
          <Link key={name} to={`/${name}`} isCurrent={name === current}>
            {t.screens[name]}
          </Link>
        ))}
      </nav>
      <div class="tools">
        {stage !== undefined && (
          <Link to={`/stages/${stage}`} class="stage-badge">
            {t.stage(stage)}
          </Link>
        )}
        {!isExported && <OperatorAccess />}
        <LanguageButton />
        <ThemeButton />
        <Link to="/talk" class="present-button" isCurrent={current === 'talk'}>
          {t.present}
        </Link>
      </div>
    </header>
  );
}

function LanguageButton() {
  const isChinese = language.value === 'zh';
  return (
    <button
      type="button"
      class="quiet"
      lang={isChinese ? 'en' : 'zh'}
      onClick={() => setParameters({ lang: isChinese ? 'en' : 'zh' })}
    >
      {isChinese ? 'EN' : '中文'}
    </button>
  );
}

function ThemeButton() {
  const title = isDark.value ? texts().light : texts().dark;
  return (
    <button type="button" class="quiet" title={title} aria-label={title} onClick={toggleTheme}>
      <svg width="1.1em" height="1.1em" viewBox="0 0 24 24" aria-hidden="true">
        <circle cx="12" cy="12" r="9" fill="none" stroke="currentColor" stroke-width="2" />
        <path d="M12 3a9 9 0 0 1 0 18z" fill="currentColor" />
      </svg>
    </button>
  );
}
