import { importsOf } from './imports.js';
import type { Finding, SourceFile } from './sources.js';

/** Imports that load the package `name` at the start of the program `main`, directly or indirectly. */
export function loadFindings(sources: SourceFile[], main: string, name: string): Finding[] {
  const byName = new Map(sources.map((source) => [source.path.replace(/\.ts$/, '.js'), source]));
  const loaded = new Set([main.replace(/\.ts$/, '.js')]);
  const findings: Finding[] = [];
  for (const file of loaded) {
    const source = byName.get(file);
    if (source === undefined) continue;
    for (const { specifier, line, target, isType, isOnDemand } of importsOf(source)) {
      if (isType || isOnDemand) continue;
      if (target !== undefined) loaded.add(target);
      const message = `makes ${main} load ${name}; import its types alone, or load it on demand`;
      if (specifier === name) findings.push({ path: source.path, line, message });
    }
  }
  return findings;
}
