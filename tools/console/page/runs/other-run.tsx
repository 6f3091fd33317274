import type { JSX } from 'preact';
import type { RunSummary } from '#contract/console/runs.js';
import { translations } from '../shell/language.js';
import { Link } from '../shell/link.js';

const texts = translations('Another run is in progress:', '另一项运行正在进行：');

/** Links to the run that is in the way. */
export function OtherRun({ run: { kind, parameters } }: { readonly run: RunSummary }): JSX.Element {
  const name = kind === 'experiment' ? String(parameters['name']) : kind;
  const screen = kind === 'experiment' ? 'experiments' : 'labs';
  return (
    <>
      {texts()} <Link to={`/${screen}/${name}`}>{name}</Link>
    </>
  );
}
