const commonNames = new Map([
  ['inventory-reserve', 'apply'],
  ['inventory-put-aside', 'try'],
  ['account-debit', 'apply'],
  ['account-hold', 'try'],
]);

/** The name that a statement has at all simulated participants: `cancel` for `account-cancel`. */
export function commonName(name: string): string {
  const known = commonNames.get(name);
  if (known !== undefined) return known;
  const common = name.replace(/^(inventory|account|orders)-/, '');
  if (common !== name) commonNames.set(name, common);
  return common;
}
