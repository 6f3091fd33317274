/**
 * Quotes a word of a printed command where a shell needs that.
 * @param {string} word
 * @returns {string}
 */
export function shellWord(word) {
  return /^[\w.,/=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
