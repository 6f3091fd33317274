import { wrap } from '#protocols/trace/diagram/wrap.js';

const textWidth = 100;

/** Wraps a paragraph, and indents all its lines. */
export function indent(text: string): string {
  return `  ${wrap(text, textWidth).join('\n  ')}`;
}

/** The output of --list for a lab whose scenarios each describe a situation. */
export function listSituations<Name extends string>(
  names: readonly Name[],
  texts: Readonly<Record<Name, { readonly situation: string }>>,
) {
  return {
    text: names.map((name) => `${name}\n${indent(texts[name].situation)}\n`).join('\n'),
    json: names.map((name) => ({ name, situation: texts[name].situation })),
  };
}
