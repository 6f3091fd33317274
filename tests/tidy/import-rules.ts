import { readFileSync } from 'node:fs';
import { builtinModules } from 'node:module';
import path from 'node:path';
import ts from 'typescript';
import { type Finding, isTest, lineOf, type SourceFile, walk } from './sources.js';

/** Import specifier, and the file of the repository that it refers to, if any. */
export interface Import {
  specifier: string;
  line: number;
  target: string | undefined;
  /** Type imports load nothing: they are absent from the compiled file. */
  isType: boolean;
  /** `await import('…')` */
  isOnDemand: boolean;
}

/** Folder of the sources for each alias: `#protocols` is packages/protocols. */
const ALIASES: Record<string, string> = Object.fromEntries(
  Object.entries(packageImports()).map(([alias, target]) => [
    alias.replace('/*', ''),
    target.replace(/^\.\/(?:dist\/)?/, '').replace('/*', ''),
  ]),
);

function packageImports(): Record<string, string> {
  const text = readFileSync(path.join(import.meta.dirname, '../../../package.json'), 'utf8');
  return (JSON.parse(text) as { imports: Record<string, string> }).imports;
}

/**
 * Allowed imports of each unit besides its own files. Rules for npm packages and Node follow below. A folder
 * with stricter rules than its package has its own entry.
 */
const MAY_IMPORT: Record<string, readonly string[]> = {
  protocols: [],
  input: [],
  channel: [],
  rpc: ['channel', 'generated'],
  simulator: ['protocols'],
  contract: ['protocols', 'generated'],
  database: ['protocols', 'contract'],
  'service-kit': ['protocols', 'contract', 'generated', 'database', 'channel', 'rpc'],
  transactions: ['protocols', 'contract', 'generated', 'database', 'rpc', 'service-kit'],
  cache: ['contract', 'database', 'service-kit'],
  nginx: ['protocols', 'contract', 'service-kit'],
  client: ['protocols', 'contract'],
  load: ['protocols', 'client', 'pictures'],
  // Pure, for the console's page and for reports.
  pictures: ['contract', 'simulator'],
  // Java's remote calls, for any program.
  jrmp: [],
  kube: ['contract', 'client'],
  launcher: ['protocols', 'contract', 'client', 'database', 'service-kit', 'nginx', 'bootstrap'],
  hosts: ['protocols', 'contract', 'client', 'load', 'kube', 'launcher', 'database', 'nginx'],
  labs: [
    'hosts',
    'protocols',
    'simulator',
    'contract',
    'client',
    'load',
    'kube',
    'launcher',
    'database',
    'service-kit',
    'nginx',
    'jrmp',
    'channel',
    'rpc',
    'generated',
  ],
  // Pure, so that it can run in a browser.
  'labs/heartbeat': ['protocols'],
  experiments: [
    'protocols',
    'contract',
    'client',
    'load',
    'pictures',
    'launcher',
    'database',
    'hosts',
    'labs',
    'bootstrap',
  ],
  cli: [
    'experiments',
    'hosts',
    'protocols',
    'simulator',
    'contract',
    'client',
    'load',
    'pictures',
    'kube',
    'launcher',
    'labs',
    'jrmp',
    'bootstrap',
  ],
  service: [
    'protocols',
    'contract',
    'generated',
    'database',
    'cache',
    'service-kit',
    'transactions',
    'nginx',
  ],
  // An observer of the shop, which calls it as its users do.
  'service:console': ['protocols', 'contract', 'client', 'service-kit', 'launcher/process-table.js'],
  // Identifies processes of this machine, whatever started them.
  'launcher/process-table.js': ['client'],
  // Runs in a browser.
  'service:console/page': ['protocols', 'contract', 'pictures', 'simulator', 'labs/heartbeat'],
  bootstrap: [],
};

/** Loaded on demand, once packages are there. */
const AFTER_INSTALLATION = [
  'bootstrap/bundle.mjs',
  'bootstrap/compile.mjs',
  'bootstrap/declarations.mjs',
  'bootstrap/page.mjs',
];

export function importsOf(source: SourceFile): Import[] {
  const imports: Import[] = [];
  walk(source, (node) => {
    const literal = specifierOf(node);
    if (literal === undefined) return;
    const specifier = literal.text;
    const target = targetOf(source.path, specifier);
    const kind = { isType: isTypeImport(node), isOnDemand: ts.isCallExpression(node) };
    imports.push({ specifier, line: lineOf(source, literal), target, ...kind });
  });
  return imports;
}

function specifierOf(node: ts.Node): ts.StringLiteralLike | undefined {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) return asLiteral(node.moduleSpecifier);
  if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument))
    return asLiteral(node.argument.literal);
  if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
    return asLiteral(node.arguments[0]);
  }
  return undefined;
}

function isTypeImport(node: ts.Node): boolean {
  if (ts.isImportTypeNode(node)) return true;
  if (ts.isExportDeclaration(node)) return node.isTypeOnly;
  if (!ts.isImportDeclaration(node) || node.importClause === undefined) return false;
  const { phaseModifier, name, namedBindings } = node.importClause;
  if (phaseModifier === ts.SyntaxKind.TypeKeyword) return true;
  const names = namedBindings !== undefined && ts.isNamedImports(namedBindings) ? namedBindings.elements : [];
  return name === undefined && names.length > 0 && names.every(({ isTypeOnly }) => isTypeOnly);
}

function asLiteral(node: ts.Node | undefined): ts.StringLiteralLike | undefined {
  return node !== undefined && ts.isStringLiteralLike(node) ? node : undefined;
}

function targetOf(importer: string, specifier: string): string | undefined {
  if (specifier.startsWith('.')) return path.posix.join(path.posix.dirname(importer), specifier);
  const alias = /^#[^/]+/.exec(specifier)?.[0];
  const folder = alias === undefined ? undefined : ALIASES[alias];
  return folder === undefined || alias === undefined ? undefined : folder + specifier.slice(alias.length);
}

const PAGE = 'tools/console/page/';

/** The unit that a file belongs to: `protocols`, `labs/heartbeat`, `service:order` and so on. */
function unitOf(file: string): string {
  const [top = '', second = '', third = ''] = file.split('/');
  if (file.startsWith('tools/console/'))
    return file.startsWith(PAGE) ? 'service:console/page' : 'service:console';
  if (top === 'services' || top === 'examples') return `service:${second}`;
  if (top === 'bench') return 'tests';
  if (top !== 'packages' && top !== 'tools') return top;
  const folder = `${second}/${third}`;
  return Object.hasOwn(MAY_IMPORT, folder) ? folder : second;
}

const packageOf = (unit: string): string => unit.replace(/\/.*/, '');

/** Imports that the table above does not allow. */
export function importFindings(sources: SourceFile[]): Finding[] {
  return sources.flatMap((source) =>
    importsOf(source).flatMap((imported) => {
      const message = importMessage(source.path, imported);
      return message === undefined ? [] : [{ path: source.path, line: imported.line, message }];
    }),
  );
}

function importMessage(importer: string, imported: Import): string | undefined {
  const unit = unitOf(importer);
  if (imported.target === undefined) return externalMessage(unit, importer, imported.specifier);
  const targetUnit = unitOf(imported.target);
  // The rules of a package are less strict than those of its folders, which it may import.
  if (unit === targetUnit || unit === packageOf(targetUnit)) return undefined;
  // Type imports load nothing, so a stricter folder stays pure.
  if (imported.isType && packageOf(unit) === targetUnit) return undefined;
  // The page has a text for each event of each lab.
  if (imported.isType && unit === 'service:console/page' && /^(labs|hosts)$/.test(packageOf(targetUnit)))
    return undefined;
  // The bootstrap loads its own build result at run time, which is not a source.
  if (unit === 'bootstrap' && targetUnit === 'dist') return undefined;
  if (unit === 'tests' || (importer.endsWith('.test.ts') && targetUnit === 'tests')) return undefined;
  if (imported.specifier.startsWith('.') && packageOf(unit) !== packageOf(targetUnit)) {
    return `reaches into ${targetUnit} by a relative path; write #${targetUnit.replace(':', 's/')}/… instead`;
  }
  if (composes(importer) && /^service:/.test(targetUnit)) {
    return imported.target.endsWith('.module.js')
      ? undefined
      : `takes ${imported.target} out of another service; who composes a process may import other services' *.module.js only`;
  }
  return unitMessage(unit, targetUnit);
}

/** Files that compose the modules of a process. */
function composes(importer: string): boolean {
  return /^services\/(monolith\/.*|[^/]+\/main)\.ts$/.test(importer);
}

function unitMessage(unit: string, targetUnit: string): string | undefined {
  const allowed = MAY_IMPORT[unit] ?? MAY_IMPORT[unit.replace(/:.*/, '')] ?? [];
  if (targetUnit === 'input' && unit !== 'protocols' && unit !== 'bootstrap') return undefined;
  if (allowed.includes(targetUnit) || allowed.includes(packageOf(targetUnit))) return undefined;
  const choice = allowed.length === 0 ? 'only its own files' : `its own files, ${allowed.join(', ')}`;
  return `${unit} may not import ${targetUnit}; it may import ${choice}. Move what both need to where both may look`;
}

function externalMessage(unit: string, importer: string, specifier: string): string | undefined {
  const isNode = specifier.startsWith('node:') || builtinModules.includes(specifier);
  if (isNode && !specifier.startsWith('node:'))
    return `write node:${specifier}, so that no package can take its place`;
  if (isTest(importer)) return undefined;
  if (unit === 'channel' && !isNode) return `a channel may import only Node's own modules, not ${specifier}`;
  if (unit === 'protocols') {
    return `a protocol core may not import ${specifier}; let an event bring what it needs`;
  }
  if (unit === 'bootstrap' && !isNode && !AFTER_INSTALLATION.includes(importer)) {
    return `the bootstrap runs before any package is installed; use Node's own modules instead of ${specifier}`;
  }
  return undefined;
}
