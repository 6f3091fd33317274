export interface Account {
  /** A UUIDv7. */
  readonly id: string;
  readonly owner: string;
  readonly passwordHash: string;
  readonly balanceMinor: number;
}

export interface NewAccount {
  readonly id: string;
  readonly owner: string;
  readonly passwordHash: string;
  readonly openingBalanceMinor: number;
}

export interface AccountOfOwner extends Account {
  /** Hashes of the latest addresses from which the owner has logged in or registered. */
  readonly knownAddresses: readonly string[];
}

/** Port of the account storage. */
export interface Accounts {
  add(account: NewAccount): Promise<'added' | 'owner-taken'>;
  byId(id: string): Promise<Account | undefined>;
  byOwner(owner: string): Promise<AccountOfOwner | undefined>;
  /** Adds to `knownAddresses` in the background, if the database accepts writes. A log-in must work without them. */
  rememberAddress(accountId: string, addressHash: string): void;
}
