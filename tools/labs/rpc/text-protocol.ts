import type { Context, Handler } from '#channel/handler.js';

/**
 * The protocol of many tutorials: a request is the text
 * `Greeter#greet#ARGUMENT`, a reply is the bare result. Neither has a length or an id.
 */
export class TextClient implements Handler {
  private readonly waiting: Array<(reply: string) => void> = [];
  private context: Context | undefined;

  added(context: Context): void {
    this.context = context;
  }

  call(argument: string): Promise<string> {
    this.context?.write(Buffer.from(`Greeter#greet#${argument}`));
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  /** Each read is taken for one reply, and the caller that has waited longest gets it. */
  read(_context: Context, reply: Buffer): void {
    this.waiting.shift()?.(reply.toString());
  }
}

export class TextServer implements Handler {
  constructor(private readonly greet: (argument: string) => Promise<string>) {}

  read(context: Context, request: Buffer): void {
    const text = request.toString();
    void this.greet(text.slice(text.lastIndexOf('#') + 1)).then((reply) => context.write(Buffer.from(reply)));
  }
}
