import type { JSX } from 'preact';
import { versionsOf } from '#rendering/matrix.js';
import { Command } from '../parts/command.js';
import { parameter } from '../shell/address.js';
import { Matrix } from './matrix.js';
import { texts } from './matrix-texts.js';
import { rowsOf, type Recording } from './recording.js';

/** The matrix of all stages, with its heading and its origin. */
export function Comparison({ recording }: { readonly recording: Recording }): JSX.Element {
  const t = texts();
  return (
    <section class="stage-comparison">
      <header>
        <h1>{t.heading}</h1>
        <p class="muted">{t.method(versionsOf(rowsOf(recording)))}</p>
      </header>
      <Matrix recording={recording} focus={Number(parameter('focus'))} />
      <p class="muted hint">
        {t.opens} {t.again} <Command text="npx tristate evolution --record" /> {t.asFile}{' '}
        <Command text="npx tristate evolution --recorded --html stages.html" />
      </p>
    </section>
  );
}
