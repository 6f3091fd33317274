/** A UUID of version 4. `crypto.randomUUID` exists only over HTTPS and at localhost. */
export function newKey(): string {
  const digits = crypto.getRandomValues(new Uint8Array(36));
  return 'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replaceAll('x', (_, place: number) =>
    ((digits[place] ?? 0) % 16).toString(16),
  );
}
