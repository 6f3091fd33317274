import { readFileSync } from 'node:fs';
import path from 'node:path';
import * as ts from 'typescript/ast';
import { lineOf, type SourceFile, walk } from './sources.js';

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

const manifest = JSON.parse(
  readFileSync(path.join(import.meta.dirname, '../../../../package.json'), 'utf8'),
) as { name: string; imports: Record<string, string>; exports: Record<string, { default?: string }> };

const sourceOf = (target: string): string => target.replace(/^\.\/(?:dist\/)?/, '');

/** Folder of the sources for each alias: `#protocols` is packages/protocols. */
const ALIASES: Record<string, string> = Object.fromEntries(
  Object.entries(manifest.imports).map(([alias, target]) => [
    alias.replace('/*', ''),
    sourceOf(target).replace('/*', ''),
  ]),
);

const known = new WeakMap<SourceFile, Import[]>();

export function importsOf(source: SourceFile): Import[] {
  const imports = known.get(source) ?? [];
  if (known.has(source)) return imports;
  known.set(source, imports);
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

function specifierOf(node: ts.Node): ts.StringLiteralLikeNode | undefined {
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

function asLiteral(node: ts.Node | undefined): ts.StringLiteralLikeNode | undefined {
  return node !== undefined && ts.isStringLiteralLikeNode(node) ? node : undefined;
}

function targetOf(importer: string, specifier: string): string | undefined {
  if (specifier.startsWith('.')) return path.posix.join(path.posix.dirname(importer), specifier);
  const entryPoint = manifest.exports[specifier.replace(manifest.name, '.')]?.default;
  if (entryPoint !== undefined) return sourceOf(entryPoint);
  const alias = /^#[^/]+/.exec(specifier)?.[0];
  const folder = alias === undefined ? undefined : ALIASES[alias];
  return folder === undefined || alias === undefined ? undefined : folder + specifier.slice(alias.length);
}
