// The few functions that the labs use. The package is optional, so types must check without it.
declare module 'koffi' {
  interface ForeignFunction<Result> {
    (...values: unknown[]): Result;
    /** Runs in a thread of libuv's pool. The last value is a callback with an error or null, and the result. */
    async(...values: unknown[]): void;
  }
  interface Library {
    /** Takes a prototype in C. A typed array fits each pointer, and is not copied. */
    func<Result = number>(prototype: string): ForeignFunction<Result>;
  }
  const koffi: {
    /** null stands for the libraries that Node itself has loaded. */
    load(path: string | null): Library;
    /** Call this before the first function. Sizes are in bytes. */
    config(options: Readonly<Record<string, number>>): void;
    errno(): number;
    /** The memory at an address, without a copy. */
    view(address: bigint, bytes: number): ArrayBuffer;
  };
  export default koffi;
}
