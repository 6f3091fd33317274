/** Distance between a full-width character and its ASCII form. */
const fullWidthOffset = 0xfee0;

/**
 * Replaces the digits and signs that Chinese and Japanese keyboards type by those of ASCII: `１０％` becomes `10%`, and
 * `0。2` becomes `0.2`. Unicode's NFKC would also turn `10²` into `102`.
 */
export function toHalfWidth(text: string): string {
  return text
    .replace(/[！-～]/g, (character) => String.fromCharCode(character.charCodeAt(0) - fullWidthOffset))
    .replaceAll('\u3000', ' ')
    .replaceAll('、', ',')
    .replace(/(?<=\d)。(?=\d)/g, '.');
}

/** The items of a list with commas, without the spaces around them. */
export function splitList(text: string): string[] {
  return text.split(/[,，、]/).map((item) => item.trim());
}
