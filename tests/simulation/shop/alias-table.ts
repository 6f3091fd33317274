/** 2PC: the table with the full names of sets. Unused rows expire at the next insert, which is the worst case. */
export class AliasTable {
  private readonly names = new Map<string, string>();
  /** Rows that a transaction has locked. They stay here, since only prepared sets are looked up. */
  private readonly claimed = new Set<string>();

  nameOf(alias: string): string {
    return this.names.get(alias) ?? alias;
  }

  execute(statement: string, values: readonly unknown[]): object[] {
    const [alias, name] = values as [string, string];
    if (statement === 'shop-claim-alias') {
      if (!this.names.has(alias)) return [];
      this.claimed.add(alias);
      return [{}];
    }
    for (const other of this.names.keys()) if (!this.claimed.has(other)) this.names.delete(other);
    this.names.set(alias, name);
    return [];
  }
}
