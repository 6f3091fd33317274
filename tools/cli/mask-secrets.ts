const mask = '***';
/** A name that ends like the name of a secret. `--admin-token-file` and `secretName` only say where a secret is. */
const secretName = String.raw`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|auth)`;
const secretOption = String.raw`--?[\w.-]*${secretName}`;
const quoted = String.raw`"[^"]*"|'[^']*'`;

/** In each pattern, the first group precedes the secret. They also match within the script of `sh -c`. */
const secretPatterns = [
  String.raw`(://[^\s:/@]*:)\S+(?=@)`,
  String.raw`((?:authorization|cookie|[\w-]+-${secretName}): *)[^"'\n]+`,
  String.raw`(${secretName}"\s*:\s*)"[^"]*"`,
  String.raw`(${secretName}=)(?:${quoted}|[^\s"']+)`,
  String.raw`((?:^|\s)${secretOption}\s+)(?!--)(?:${quoted}|\S+)`,
  String.raw`((?:^|\s)(?:-u|--user)[\s=]+[^\s:]+:)(?!//)\S+`,
].map((pattern) => new RegExp(pattern, 'gi'));

/** Replaces the passwords, tokens and keys in the words of a command, as far as their names or positions reveal them. */
export function maskSecrets(words: readonly string[]): string[] {
  return words.map((word, index) => {
    const previous = words[index - 1] ?? '';
    if (new RegExp(`^${secretOption}$`, 'i').test(previous) && !word.startsWith('--')) return mask;
    if (/^(-u|--user)$/.test(previous)) return word.replace(/:.*/s, `:${mask}`);
    // The value of a word such as `--password=two words` extends to the end of the word, unless the word is a script.
    const [assignment] = new RegExp(String.raw`^[\w.-]*${secretName}=`, 'i').exec(word) ?? [];
    if (assignment !== undefined && !/^-[a-z]*c$/.test(previous)) return assignment + mask;
    return secretPatterns.reduce((text, pattern) => text.replace(pattern, `$1${mask}`), word);
  });
}
