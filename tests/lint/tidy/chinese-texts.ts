import * as ts from 'typescript/ast';
import { type Finding, isTest, lineOf, type SourceFile, type TextFile, walk } from './sources.js';

const hasHan = (text: string): boolean => /\p{Script=Han}/u.test(text);
/** Names, commands and units are the same in both languages, but two ordinary words in a row are English. */
const isEnglish = (text: string): boolean =>
  /(^|[\s(])[A-Za-z][a-z]+ [a-z]{2,}\b/.test(text) && !hasHan(text) && !text.includes('npx ');

const isNamed = (node: ts.Node, pattern: RegExp): boolean => pattern.test(node.getText());

/** The part of a node that has Chinese texts: the second argument of `translations`, or a value named `zh` or `chinese…`. */
function chinesePartOf(node: ts.Node): ts.Node | undefined {
  if (ts.isCallExpression(node) && isNamed(node.expression, /^translations$/)) return node.arguments[1];
  const isValue = ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node);
  // A `Map` has English keys, and a schema describes the field in English.
  const isChinese =
    isValue &&
    isNamed(node.name, /^(zh|chinese\w*)$/) &&
    !/^(new Map|section\()/.test(node.initializer?.getText() ?? '');
  return isChinese ? node.initializer : undefined;
}

/**
 * Finds English sentences that a Chinese page would show: in a Chinese table, or in the markup of a screen. The compiler
 * finds the entries that a Chinese table lacks.
 */
export function chineseTextFindings(sources: SourceFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const source of sources.filter(({ path }) => path.startsWith('tools/') && !isTest(path))) {
    const report = (node: ts.Node): void => {
      const text = node
        .getText()
        .replaceAll(/\$\{[^}]*\}/g, '…')
        .replaceAll(/^['"`]|['"`]$/g, '')
        .trim();
      if (isEnglish(text))
        findings.push({
          path: source.path,
          line: lineOf(source, node),
          message: `"${text}" needs a Chinese text`,
        });
    };
    walk(source, (node) => {
      if (ts.isJsxText(node)) report(node);
      if (
        ts.isJsxAttribute(node) &&
        isNamed(node.name, /^(title|aria-label|placeholder|alt)$/) &&
        node.initializer &&
        ts.isStringLiteral(node.initializer)
      )
        report(node.initializer);
      const part = chinesePartOf(node);
      if (part !== undefined)
        walk({ ...source, tree: part }, (one) => {
          const isText =
            ts.isStringLiteral(one) ||
            ts.isNoSubstitutionTemplateLiteral(one) ||
            ts.isTemplateExpression(one);
          if (isText && !(ts.isPropertyAssignment(one.parent) && one.parent.name === one)) report(one);
        });
    });
  }
  return findings;
}

/** Finds the steps of a recording, and its other texts in two languages, that have no Chinese text. */
export function recordedTextFindings(files: TextFile[]): Finding[] {
  return files
    .filter(({ path }) => /^tools\/console\/page\/recorded\/.*\.json$/.test(path))
    .flatMap(({ path, text }) => {
      const missing = new Set<string>();
      JSON.parse(text, (_key, value) => {
        const english = value?.verb === undefined ? value?.en : value.label;
        if (typeof english === 'string' && !hasHan(value.zh ?? '')) missing.add(english);
        return value;
      });
      return [...missing].map((english) => ({
        path,
        line: 1,
        message: `"${english}" needs a Chinese text in \`zh\``,
      }));
    });
}
