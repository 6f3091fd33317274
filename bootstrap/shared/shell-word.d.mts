export function shellWord(word: string): string;
