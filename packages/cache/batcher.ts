/** Redis runs no other command during a script, and a long statement would delay all its readers. */
export const maxBatchSize = 100;

/**
 * Sends the items that are added in one go together: the batch leaves as soon as no promise can go on. A lone item
 * therefore waits for nothing. The readers of one batch get their results together, and so share their next step too.
 */
export class Batcher<Item, Reply> {
  private open: { readonly items: Item[]; readonly reply: Promise<Reply> } | undefined;

  /**
   * @param send runs in the asynchronous context of the first item's caller
   * @param spansTurn lets the batch leave only at the end of the event loop's turn, with the items of all its requests
   */
  constructor(
    private readonly send: (items: readonly Item[]) => Promise<Reply>,
    private readonly spansTurn = false,
  ) {}

  /** @param pick takes the item's result out of the reply to the batch */
  add<Result>(item: Item, pick: (reply: Reply, index: number) => Result): Promise<Result> {
    const batch = this.open !== undefined && this.open.items.length < maxBatchSize ? this.open : this.begin();
    const index = batch.items.push(item) - 1;
    return batch.reply.then((reply) => pick(reply, index));
  }

  private begin(): NonNullable<typeof this.open> {
    const items: Item[] = [];
    const reply = new Promise<void>((resolve) =>
      this.spansTurn ? setImmediate(resolve) : process.nextTick(resolve),
    ).then(() => {
      if (this.open?.items === items) this.open = undefined;
      return this.send(items);
    });
    return (this.open = { items, reply });
  }
}
