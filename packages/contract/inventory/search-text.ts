// The rules by which a search compares texts. The index applies them with `fold()`. Inventory takes the same steps in
// SQL, from the same tables, so both find the same products under any locale of the database.

/**
 * What shoppers leave out or cannot see, as a pattern for both JavaScript and PostgreSQL. The vowel signs of Indic
 * scripts and Thai, and the voicing marks of kana, tell words apart and stay.
 */
export const ignoredCharacters = [
  String.raw`[\u0300-\u036f]`, // accents of Latin, Greek and Cyrillic
  String.raw`[\u0591-\u05bd\u05bf\u05c1\u05c2\u05c7]`, // Hebrew points
  String.raw`[\u0640\u064b-\u065f\u0670]`, // Arabic tatweel, vowels and hamza
  String.raw`[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufe00-\ufe0f\ufeff]`, // invisible formatting
].join('|');

/** Letters that are typed as two. */
export const ligatures: ReadonlyMap<string, string> = new Map(
  Object.entries({ ß: 'ss', ẞ: 'ss', æ: 'ae', Æ: 'ae', œ: 'oe', Œ: 'oe' }),
);

/** Lower-case characters that count as another one, although Unicode does not decompose them. */
const equivalents: ReadonlyMap<string, string> = new Map([
  ...Object.entries({ ς: 'σ', ı: 'i', ø: 'o', ł: 'l', đ: 'd', ħ: 'h' }),
  ...Object.entries({ '‘': "'", '’': "'", '“': '"', '”': '"', '‐': '-', '–': '-', '—': '-' }),
  ['\u06cc', '\u064a'], // Persian and Arabic yeh
  ['\u06a9', '\u0643'], // Persian and Arabic kaf
  ...range('ァ', 'ぁ', 86), // katakana and hiragana
  ...range('\u0660', '0', 10), // Arabic digits
  ...range('\u06f0', '0', 10), // Persian digits
]);

const ignored = new RegExp(ignoredCharacters, 'g');

/** The form in which texts are compared: without letter case, accents, and differences of width. */
export function fold(text: string): string {
  if (/^[ -~]*$/.test(text)) return text.toLowerCase();
  // Composed again, so that a Hangul syllable does not match the beginning of another one.
  const plain = text.normalize('NFKD').replace(ignored, '').normalize('NFC');
  return Array.from(plain, (character) => ligatures.get(character) ?? foldCharacter(character)).join('');
}

/** The folded words of a query. A product is found if its name or its sku contains each of them. */
export function searchWords(query: string): string[] {
  const folded = fold(query);
  // A query of nothing but punctuation is taken literally.
  const words = folded.match(/[^\s,;"?!、。«»„「」]+/g) ?? folded.match(/\S+/g) ?? [];
  return [...new Set(words)];
}

/** The arguments with which SQL's `translate()` folds every character that could match one in these words. */
export function translationFor(words: readonly string[]): [from: string, to: string] {
  const wanted = new Set(words.join(''));
  const from = [
    ...wanted,
    ...Array.from(equivalents).flatMap(([other, usual]) => (wanted.has(usual) ? [other] : [])),
  ]
    .flatMap((character) => [character, ...Array.from(character.toUpperCase())])
    .filter((character) => foldCharacter(character) !== character);
  return [from.join(''), from.map(foldCharacter).join('')];
}

function foldCharacter(character: string): string {
  const lower = character.toLowerCase();
  return equivalents.get(lower) ?? lower;
}

function range(from: string, to: string, length: number): [string, string][] {
  const after = (first: string, offset: number): string => String.fromCharCode(first.charCodeAt(0) + offset);
  return Array.from({ length }, (_, offset) => [after(from, offset), after(to, offset)]);
}
