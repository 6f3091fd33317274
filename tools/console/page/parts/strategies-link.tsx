import type { JSX } from 'preact';
import { translations } from '../shell/language.js';
import { Link } from '../shell/link.js';

const texts = translations('Compare balancing strategies live ▸', '实时比较负载均衡策略 ▸');

/** Leads from the other screens that touch on balancing to the Load screen. */
export function StrategiesLink(): JSX.Element {
  return <Link to="/load">{texts()}</Link>;
}
