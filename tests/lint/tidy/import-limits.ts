import { importsOf } from './imports.js';
import type { Finding, SourceFile } from './sources.js';

export interface ImportLimit {
  readonly entry: string;
  /** Of the entry and all files that it imports, directly or not. Type imports count; `import()` and generated code do not. */
  readonly maxLines: number;
  /** npm packages that the entry must not load. */
  readonly without?: readonly string[];
}

/** What a user takes on, and has to read, with one import. */
export const importLimits: readonly ImportLimit[] = [
  {
    entry: 'packages/cache/index.ts',
    maxLines: 3_000,
    without: ['@grpc/grpc-js', 'pg', 'fastify', '@nestjs/platform-fastify'],
  },
  { entry: 'examples/shipping/main.ts', maxLines: 19_400 },
];

export function importLimitFindings(sources: SourceFile[], { entry, maxLines }: ImportLimit): Finding[] {
  const byName = new Map(sources.map((source) => [source.path.replace(/\.(d\.)?(m?)ts$/, '.$2js'), source]));
  const reached = new Set(sources.filter(({ path }) => path === entry));
  if (reached.size === 0)
    return [{ path: entry, line: 1, message: 'does not exist; correct its import limit' }];
  for (const source of reached)
    for (const { target = '', isOnDemand } of importsOf(source)) {
      const imported = isOnDemand ? undefined : byName.get(target);
      if (imported !== undefined) reached.add(imported);
    }
  const linesOf = (files: Iterable<SourceFile>): number =>
    [...files].reduce((sum, { text }) => sum + text.trimEnd().split('\n').length, 0);
  if (linesOf(reached) <= maxLines) return [];
  const shares = [...Map.groupBy(reached, ({ path }) => path.split('/', 2).join('/'))]
    .map(([folder, files]) => `${folder} ${linesOf(files)}`)
    .join(', ');
  const message = `imports ${linesOf(reached)} lines (${shares}), but may import ${maxLines}; remove an import`;
  return [{ path: entry, line: 1, message }];
}
