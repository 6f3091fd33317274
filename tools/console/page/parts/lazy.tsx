import { signal } from '@preact/signals';
import type { FunctionComponent } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { translations } from '../shell/language.js';
import { countAsPending } from '../shell/loading.js';

const texts = translations(
  { loading: 'Loading …', failed: 'This part of the page did not load.', reload: 'Reload the page' },
  { loading: '加载中……', failed: '页面的这一部分没有加载成功。', reload: '重新加载页面' },
);

/** A component whose code is loaded when it is first shown. */
export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  const loaded = signal<FunctionComponent<Props> | undefined>(undefined);
  const hasFailed = signal(false);
  return (props) => {
    const t = texts();
    const Loaded = loaded.value;
    useLayoutEffect(() => {
      if (loaded.value !== undefined) return;
      hasFailed.value = false;
      countAsPending(load()).then(
        (component) => (loaded.value = component),
        () => (hasFailed.value = true),
      );
    }, []);
    if (Loaded !== undefined) return <Loaded {...props} />;
    if (!hasFailed.value) return <p class="muted">{t.loading}</p>;
    // Another version of the console has other files. Only a reload finds them.
    return (
      <p role="alert">
        {t.failed}{' '}
        <button type="button" onClick={() => location.reload()}>
          {t.reload}
        </button>
      </p>
    );
  };
}
