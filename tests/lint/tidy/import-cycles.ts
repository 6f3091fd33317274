import { importsOf } from './imports.js';
import { type Finding, isTest, type SourceFile } from './sources.js';

/** Re-exports classes of several folders under the names that released services import from here. */
const FORMER_NAMES = 'packages/service-kit/config/tokens.ts';

interface Step extends Finding {
  from: string;
  to: string;
}

/**
 * Finds parts of one package or service that import each other. Parts are its folders, and the files beside
 * them. Without cycles, a reader can understand them in order.
 */
export function importCycleFindings(sources: SourceFile[]): Finding[] {
  const steps = sources
    .filter(({ path }) => !isTest(path) && !path.endsWith('-for-test.ts') && path !== FORMER_NAMES)
    .flatMap(stepsOf);
  const targets = new Map<string, Set<string>>();
  for (const { from, to } of steps) targets.set(from, (targets.get(from) ?? new Set()).add(to));
  return steps.flatMap(({ path, line, from, to }) => {
    const back = wayBetween(to, from, targets);
    if (back === undefined) return [];
    const way = [from, ...back].join(' > ');
    return [
      { path, line, message: `closes the cycle ${way}; move code that both need to a part of its own` },
    ];
  });
}

function stepsOf(source: SourceFile): Step[] {
  const from = partOf(source.path);
  if (from === undefined) return [];
  return importsOf(source).flatMap(({ target, line }) => {
    const to = target === undefined ? undefined : partOf(target);
    const isInside = to !== undefined && to !== from && packageOf(to) === packageOf(from);
    return isInside ? [{ path: source.path, line, message: '', from, to }] : [];
  });
}

/** `tools/launcher/servers/` or `tools/launcher/repository` */
function partOf(file: string): string | undefined {
  return /^(?:packages|services|tools)\/[^/]+\/(?:[^/]+\/|.+(?=\.[jt]s$))/.exec(file)?.[0];
}

function packageOf(part: string): string {
  return part.split('/', 2).join('/');
}

/** Shortest cycle, with both ends. */
function wayBetween(
  start: string,
  end: string,
  targets: ReadonlyMap<string, ReadonlySet<string>>,
): string[] | undefined {
  const ways = [[start]];
  const seen = new Set([start]);
  for (const way of ways) {
    const last = way.at(-1) ?? start;
    if (last === end) return way;
    for (const next of targets.get(last) ?? []) {
      if (!seen.has(next)) ways.push([...way, next]);
      seen.add(next);
    }
  }
  return undefined;
}
